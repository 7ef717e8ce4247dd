// The interface of the editor's text field, and the loading of its implementation on first use.

import type { AnyModel } from "@anywidget/types";
import type { TerminalEditorCode } from "../../generated/messages";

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

/** What the Vim keymap needs from the editor around it. */
export interface VimHost {
  write(): void;
  writeAndQuit(): void;
  quit(isForced: boolean): void;
  reject(command: string): void;
  onModeChange(isInserting: boolean): void;
}

export interface TextFieldOptions {
  parent: HTMLElement;
  text: string;
  label: string;
  onChange(text: string): void;
  /** The field has Vim's keys only if this is given. */
  vimHost?: VimHost;
}

export type CreateTextField = (options: TextFieldOptions) => TextField;
type FieldModule = { createTextField: CreateTextField };

let loaded: FieldModule | undefined;

/** Import `static/editor.js`, which has its own CodeMirror. Only the kernel can deliver it to every kind of page. */
async function importFromKernel(model: Pick<AnyModel, "on" | "off" | "send">): Promise<FieldModule> {
  const code = await new Promise<string>((resolve) => {
    const receive = ({ editor_code }: TerminalEditorCode) => {
      model.off("msg:custom", receive);
      resolve(editor_code);
    };
    model.on("msg:custom", receive);
    model.send({ load_editor: true });
  });
  const url = URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
  try {
    return await import(/* webpackIgnore: true */ url);
  } finally {
    URL.revokeObjectURL(url);
  }
}

/** Load the text field. The first import succeeds only in the extension, on a page that provides CodeMirror. */
export async function loadTextField(model: Pick<AnyModel, "on" | "off" | "send">): Promise<CreateTextField> {
  loaded ??= await import("./code_mirror").catch(() => importFromKernel(model));
  return loaded.createTextField;
}
