// Focuses the next cell after a prediction, so that Shift+Enter continues even without hasim's JupyterLab extension.
// Otherwise the focus would be lost with the disabled button, or a click on the result would select the question's cell,
// and Shift+Enter would ask the question again.

import type { AdvanceCellWidgetState } from "../generated/messages";
import type { ViewContext } from "./view";

const TEXT_INPUT = "textarea, select, input, [contenteditable=true]";

function focusNextCell({ target, currentTarget: question, detail: clickCount }: MouseEvent) {
  if (!(target instanceof Element && question instanceof Element)) return;
  const isAnswer = target.closest(".hasim-predict-choice");
  const isClickOnResult = !question.matches(".hasim-unanswered") && clickCount && !target.closest(TEXT_INPUT); // 0 for keyboard activation
  const next = question.closest(".jp-Notebook .jp-Cell")?.nextElementSibling;
  if ((isAnswer || isClickOnResult) && next instanceof HTMLElement) next.focus({ preventScroll: true });
}

export function render({ el, signal }: ViewContext<AdvanceCellWidgetState>): void {
  el.closest<HTMLElement>(".hasim-predict")?.addEventListener("click", focusNextCell, { signal });
}
