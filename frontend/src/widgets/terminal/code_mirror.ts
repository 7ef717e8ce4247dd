// The text field of the editor: CodeMirror, with or without the Vim keymap. Import it only through `loadTextField`.
// All of its extensions must use the same copy of @codemirror/state, which is JupyterLab's or that of static/editor.js.

import { history, historyKeymap, insertNewline, redo, standardKeymap } from "@codemirror/commands";
import { EditorState } from "@codemirror/state";
import { drawSelection, EditorView, keymap, lineNumbers } from "@codemirror/view";
import { getCM, Vim, vim } from "@replit/codemirror-vim";
import { getKeyName } from "./keys";
import type { CreateTextField, VimHost } from "./text_field";

/** Vim's commands are global, so they look up the editor in which they were typed. */
const hosts = new WeakMap<object, VimHost>();

/** Define a command such as `:w`. It takes no file name, because the editor has only one file. */
function defineFileCommand(name: string, shortName: string, run: (host: VimHost, isForced: boolean) => void): void {
  Vim.defineEx(name, shortName, (adapter, { argString = "", input }) => {
    const host = hosts.get(adapter);
    const argument = argString.trim();
    if (!host) return;
    if (argument === "" || argument === "!") run(host, argument === "!");
    else host.reject(`:${input}`);
  });
}

defineFileCommand("write", "w", (host) => host.write());
defineFileCommand("wall", "wa", (host) => host.write());
defineFileCommand("wq", "wq", (host) => host.writeAndQuit());
defineFileCommand("wqall", "wqa", (host) => host.writeAndQuit());
defineFileCommand("xit", "x", (host) => host.writeAndQuit());
defineFileCommand("xall", "xa", (host) => host.writeAndQuit());
defineFileCommand("quit", "q", (host, isForced) => host.quit(isForced));
defineFileCommand("qall", "qa", (host, isForced) => host.quit(isForced));
Vim.map("ZZ", ":x<CR>", "normal");
Vim.map("ZQ", ":q!<CR>", "normal");
Vim.setOption("pcre", false); // use Vim's regular expressions instead of JavaScript's

function insertTab(view: EditorView): boolean {
  const vimState = getCM(view)?.state.vim;
  if (vimState && !vimState.insertMode) return false;
  view.dispatch(view.state.replaceSelection("\t"), { scrollIntoView: true, userEvent: "input" });
  return true;
}

/** Let an input method's full-width letters, as in ":ｗｑ", run the command that they spell. */
function normalizeCommand({ key, target, isComposing }: KeyboardEvent): void {
  if (key !== "Enter" || isComposing || !(target instanceof HTMLInputElement)) return;
  if (/^[ａ-ｚ！]+$/.test(target.value)) target.value = target.value.normalize("NFKC");
}

/** Leave Ctrl+V to the browser, which pastes. As in Vim for Windows, Ctrl+Q selects a block. */
function allowPaste(event: KeyboardEvent): void {
  if (getKeyName(event) === "Ctrl+v") event.stopPropagation();
}

function connectVim(view: EditorView, host: VimHost): void {
  const adapter = getCM(view);
  if (!adapter) throw new Error("The Vim keymap did not start.");
  hosts.set(adapter, host);
  adapter.on("vim-mode-change", () => host.onModeChange(Boolean(adapter.state.vim?.insertMode)));
  view.dom.addEventListener("keydown", normalizeCommand, { capture: true });
  view.dom.addEventListener("keydown", allowPaste, { capture: true });
}

export const createTextField: CreateTextField = ({ parent, text: doc, label, onChange, vimHost }) => {
  const extensions = [
    lineNumbers(),
    history(),
    EditorView.lineWrapping,
    keymap.of([
      { key: "Enter", run: insertNewline },
      { key: "Tab", run: insertTab },
      { key: "Mod-Shift-z", run: redo },
      ...standardKeymap,
      ...historyKeymap,
    ]),
    EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
    EditorView.updateListener.of((update) => {
      if (update.docChanged) onChange(update.state.doc.toString());
    }),
  ];
  // Vim must see each key before the other keymaps. Its visual modes need the other two extensions.
  if (vimHost) extensions.unshift(vim(), drawSelection(), EditorState.allowMultipleSelections.of(true));
  const view = new EditorView({ doc, parent, extensions });
  if (vimHost) connectVim(view, vimHost);
  Object.assign(view.dom, { codeMirror: view }); // the DOM has only the visible lines, and tests read all of them
  return {
    read: () => ({ text: view.state.doc.toString(), cursor: view.state.selection.main.head }),
    write: ({ text, cursor }) =>
      view.dispatch({
        changes: text === view.state.doc.toString() ? [] : { from: 0, to: view.state.doc.length, insert: text },
        selection: { anchor: cursor },
        scrollIntoView: true,
      }),
    hasSelection: () => !view.state.selection.main.empty,
    focus: () => view.focus(),
    dispose: () => view.destroy(),
  };
};
