// Shows the magics at the top of a cell as a label, such as "Shell on node1". The node and the commands stay editable.
// A cell that only injects a fault or switches the cluster is shown as a sentence that says what it does.

import { Decoration, EditorView, WidgetType } from "@codemirror/view";

const MAGICS = /^(?:%%predict [\w .-]+\n)?(?:%%(on|write) )?/;
const FAULT =
  /^%%predict [\w .-]+\nboard\.fault\("(cut|unplug|power-off)", (?:node=|between=\[)"(\w+)"(?:, "(\w+)"\])?\)$/;
const HOST_FAULT =
  /^%%predict [\w .-]+\nboard\.fault\("(unreachable|host-down)", (?:node="(\w+)", )?host="([\d.]+)"\)$/;
const SWITCH = /^from hasim\.lab import switch_cluster\n+session, board = (switch)_cluster\("(\w+)"\)$/;

class Label extends WidgetType {
  constructor(private readonly text: string) {
    super();
  }

  override eq(other: Label): boolean {
    return other.text === this.text;
  }

  toDOM(): HTMLElement {
    return Object.assign(document.createElement("span"), { textContent: this.text });
  }
}

/** Create the editor extension. The magics reappear while the cursor is inside them. */
export function createMagicLabels(labels: Record<string, string>) {
  return EditorView.decorations.compute(["doc", "selection"], ({ doc, selection }) => {
    const source = doc.toString();
    const [{ length }, magic, name = "", peer = ""] = FAULT.exec(source) ??
      HOST_FAULT.exec(source) ??
      SWITCH.exec(source) ??
      MAGICS.exec(source) ?? [""];
    const { head } = selection.main;
    if (!length || (head > 0 && head < length)) return Decoration.none;
    if (!magic) return Decoration.set(Decoration.replace({}).range(0, length));
    const label = labels[magic].replace("$1", name).replace("$2", peer);
    return Decoration.set([
      Decoration.line({ class: "hasim-magic-line" }).range(0),
      Decoration.replace({ widget: new Label(label) }).range(0, length),
    ]);
  });
}
