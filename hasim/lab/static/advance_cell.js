// Focuses the next cell after a prediction, so that Shift+Enter continues even without hasim's JupyterLab extension.
// Otherwise the focus would be lost with the disabled button, or a click on the result would select the question's cell,
// and Shift+Enter would ask the question again.

const TEXT_INPUT = "textarea, select, input, [contenteditable=true]";

function focusNextCell({ target, currentTarget: question, detail: clickCount }) {
  const isAnswer = target.closest(".hasim-predict-choice");
  const isClickOnResult = !question.matches(".hasim-unanswered") && clickCount && !target.closest(TEXT_INPUT); // 0 for keyboard activation
  const next = question.closest(".jp-Notebook .jp-Cell")?.nextElementSibling;
  if (isAnswer || isClickOnResult) next?.focus({ preventScroll: true });
}

function render({ el }) {
  let question = null;
  const attachFrameId = requestAnimationFrame(() => {
    question = el.closest(".hasim-predict");
    question?.addEventListener("click", focusNextCell);
  });
  return () => {
    cancelAnimationFrame(attachFrameId);
    question?.removeEventListener("click", focusNextCell);
  };
}

export default { render };
