// The text of the editor: JupyterLab's CodeMirror, or a textarea.

import { createElement } from "../../dom";

export interface EditedText {
  text: string;
  cursor: number;
}

export interface TextField {
  read(): EditedText;
  /** Replace the text and move the cursor. */
  write(edited: EditedText): void;
  hasSelection(): boolean;
  focus(): void;
  dispose(): void;
}

export type CreateTextField = (
  parent: HTMLElement,
  text: string,
  label: string,
  onChange: (text: string) => void,
) => TextField;

export const createTextArea: CreateTextField = (parent, value, label, onChange) => {
  const area = Object.assign(createElement("textarea", ""), { value, spellcheck: false });
  area.setAttribute("aria-label", label);
  area.addEventListener("input", () => onChange(area.value));
  area.setSelectionRange(0, 0);
  parent.append(area);
  return {
    read: () => ({ text: area.value, cursor: area.selectionStart }),
    write({ text, cursor }) {
      if (text !== area.value) {
        area.value = text;
        onChange(area.value);
      }
      area.setSelectionRange(cursor, cursor);
      const lineHeight = area.scrollHeight / text.split("\n").length;
      const top = lineHeight * (text.slice(0, cursor).split("\n").length - 1);
      area.scrollTop = Math.min(top, Math.max(area.scrollTop, top + lineHeight - area.clientHeight));
    },
    hasSelection: () => area.selectionStart !== area.selectionEnd,
    focus: () => area.focus({ preventScroll: true }),
    dispose: () => area.remove(),
  };
};

/** Return a function that creates CodeMirror editors, or null if the page does not provide CodeMirror. */
export async function loadCodeMirror(): Promise<CreateTextField | null> {
  const modules = await Promise.all([import("@codemirror/view"), import("@codemirror/commands")]).catch(() => null);
  if (!modules) return null;
  const [{ EditorView, keymap, lineNumbers }, { history, historyKeymap, standardKeymap, insertNewline, redo }] =
    modules;
  return (parent, doc, label, onChange) => {
    const extensions = [
      lineNumbers(),
      history(),
      EditorView.lineWrapping,
      keymap.of([
        { key: "Enter", run: insertNewline },
        { key: "Mod-Shift-z", run: redo },
        ...standardKeymap,
        ...historyKeymap,
      ]),
      EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
      EditorView.updateListener.of((update) => {
        if (update.docChanged) onChange(update.state.doc.toString());
      }),
    ];
    const view = new EditorView({ doc, parent, extensions });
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
}
