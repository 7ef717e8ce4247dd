// The text fields of a card. The kernel has the submitted values, and only the browser has a draft.

import { createBox, createButton, createElement } from "../dom";
import type { CardForm } from "../generated/messages";

export function createCardForm(send: (values: string[]) => void) {
  const element = createElement("form", "hasim-card-form");
  const note = createBox("hasim-card-note");
  let inputs: HTMLInputElement[] = [];
  let shown: CardForm | null = null;

  const submit = () => send(inputs.map((input) => input.value));
  const hasDraft = () => inputs.some((input, index) => input.value !== shown?.fields[index].value);
  const joinLabels = (form: CardForm | null) => form?.fields.map((field) => field.label).join();

  function createFields(form: CardForm | null): void {
    inputs = [];
    element.replaceChildren();
    if (!form) return;
    for (const { label, placeholder } of form.fields) {
      const input = Object.assign(createElement("input", ""), { placeholder, spellcheck: false, autocomplete: "off" });
      element.appendChild(createElement("label", "", label)).append(input);
      inputs.push(input);
    }
    element.append(Object.assign(createButton("", form.submit), { type: "submit" }), note);
  }

  function drawNote(): void {
    note.textContent = hasDraft() ? "" : (shown?.note ?? "");
  }

  /** Show a form. A draft and the focus survive updates of the rest of the card. */
  function draw(form: CardForm | null): void {
    if (joinLabels(form) !== joinLabels(shown)) createFields(form);
    if (form && JSON.stringify(form.fields) !== JSON.stringify(shown?.fields))
      for (const [index, { value }] of form.fields.entries()) inputs[index].value = value;
    shown = form;
    drawNote();
  }

  function submitChanges(): void {
    if (hasDraft()) submit();
  }

  note.setAttribute("aria-live", "polite");
  element.addEventListener("input", drawNote);
  element.addEventListener("submit", (event) => {
    event.preventDefault();
    submit();
  });
  // JupyterLab cancels the browser's own submission on Enter. An input method uses Enter to confirm a word.
  element.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault();
    submit();
  });
  return { element, draw, submitChanges };
}
