// Keyboard handling for `%%predict` cells, which ask a question before they run.
// Shift+Enter is the only key that the lessons teach, so it continues after an answer and stops at an unanswered question.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { Cell, ICellModel } from "@jupyterlab/cells";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { TEXTS } from "../texts";
import { createCloseSignal, getLanguage, isCodeCell, isRunning, WIDGET_MIME_TYPE } from "./notebooks";

const RUN_COMMAND = "notebook:run-cell-and-select-next"; // bound to Shift+Enter and the toolbar's run button
const QUESTION = ".hasim-predict";
const UNANSWERED = ".hasim-unanswered:not(.jupyter-widgets-disconnected)"; // without a kernel, it cannot be answered
const CHOICE = ".hasim-predict-choice";
const TEXT_INPUT = "textarea, select, input, [contenteditable=true], .cm-editor";
const RENDER_TIMEOUT_MS = 10_000; // a question that fails to render must not block the notebook

export function attachPredictCells(app: JupyterFrontEnd, panel: NotebookPanel): void {
  const notebook = panel.content;
  const revealed = new WeakSet<Element>();
  const executedAt = new WeakMap<ICellModel, number>();
  let resultObserver: ResizeObserver | undefined; // keeps a growing result in view until the next user input

  /** Mark the `%%predict` cells. The text below one explains the answer, so it is hidden until there is an answer. */
  const markCells = () => {
    for (const cell of notebook.widgets) {
      cell.toggleClass("hasim-predict-cell", cell.model.sharedModel.getSource().startsWith("%%predict"));
      cell.model.stateChanged.connect(onCellStateChanged); // no effect if already connected
    }
  };

  const onCellStateChanged = (model: ICellModel, { name, newValue }: { name: string; newValue: unknown }) => {
    if (name === "executionCount" && newValue) executedAt.set(model, performance.now());
  };

  /** Whether a cell has just run and its question, a widget, is still being rendered. */
  const isRendering = (cell: Cell) =>
    performance.now() - (executedAt.get(cell.model) ?? -Infinity) < RENDER_TIMEOUT_MS &&
    isCodeCell(cell.model) &&
    cell.model.outputs.get(0)?.data[WIDGET_MIME_TYPE] !== undefined &&
    cell.node.querySelector(QUESTION) === null;

  /** Whether a cell is waiting for an answer or is about to ask its question. */
  const isUnanswered = (cell: Cell) =>
    cell.hasClass("hasim-predict-cell") &&
    (cell.node.querySelector(UNANSWERED) !== null || isRunning(cell) || isRendering(cell));

  const selectCell = (index: number) => {
    notebook.deselectAll();
    notebook.activeCellIndex = index;
    notebook.mode = "command";
  };

  /** Scroll as much of a question and its result into view as fits, without hiding the top. */
  const reveal = (question: Element) => {
    const scroller = notebook.outerNode;
    const box = question.getBoundingClientRect(),
      viewport = scroller.getBoundingClientRect();
    if (!box.height) return; // not rendered, so it has no position
    const above = box.top - viewport.top - 8,
      below = box.bottom - viewport.bottom + 8;
    if (above < 0) scroller.scrollTop += above;
    else if (below > 0) scroller.scrollTop += Math.min(above, below);
  };

  const stopScrolling = () => {
    resultObserver?.disconnect();
    resultObserver = undefined;
  };

  /** After a click on an answer or its result, select the next cell, so that Shift+Enter does not ask again. */
  const onClick = ({ target, detail: clickCount }: MouseEvent) => {
    if (!(target instanceof Element)) return;
    const question = target.closest(QUESTION);
    if (!question) return;
    const isOpen = question.matches(UNANSWERED);
    if (isOpen ? !target.closest(CHOICE) : !clickCount || target.closest(TEXT_INPUT)) return; // the count is 0 for keyboard activation
    // Not deferred: on a busy page, the next key press would arrive before a timer fires.
    selectCell(
      Math.min(notebook.widgets.findIndex((cell) => cell.node.contains(question)) + 1, notebook.widgets.length - 1),
    );
    notebook.activeCell?.node.focus({ preventScroll: true });
    if (!isOpen) return;
    stopScrolling();
    resultObserver = new ResizeObserver(() => reveal(question));
    resultObserver.observe(question);
  };

  const highlightQuestion = (index: number) => {
    const question = notebook.widgets[index].node.querySelector<HTMLElement>(UNANSWERED);
    selectCell(index);
    if (!question) return; // not rendered yet
    question.tabIndex = -1;
    question.setAttribute("role", "group");
    question.setAttribute("aria-label", question.querySelector("b")?.textContent ?? "");
    question.focus({ preventScroll: true });
    reveal(question);
    question.animate([{ background: "var(--hasim-accent)" }, {}], 600);
  };

  /** On Shift+Enter or the run button, continue wherever the focus is, but not past an unanswered question. */
  const onRun = (event: Event) => {
    const { target } = event;
    if (!(target instanceof Element)) return;
    const isInPanel = target === document.body || panel.node.contains(target);
    if (!isInPanel || app.shell.currentWidget !== panel || panel.node.closest("[inert]")) return;
    if (!notebook.widgets.some((cell) => cell.hasClass("hasim-predict-cell"))) return;
    const isShiftEnter =
      event instanceof KeyboardEvent &&
      event.key === "Enter" &&
      event.shiftKey &&
      !event.ctrlKey &&
      !event.altKey &&
      !event.metaKey;
    if (!isShiftEnter && !target.closest(`[data-command="${RUN_COMMAND}"]`)) return;
    const isInNotebook = notebook.node.contains(target);
    if (isShiftEnter && !isInNotebook && target.closest(TEXT_INPUT)) return;
    const unanswered = notebook.widgets.findIndex(isUnanswered);
    const wouldSkip = unanswered >= 0 && unanswered <= notebook.activeCellIndex;
    if (!wouldSkip && (isInNotebook || !isShiftEnter)) return; // Jupyter handles it
    event.preventDefault();
    event.stopImmediatePropagation();
    if (wouldSkip) return highlightQuestion(unanswered);
    notebook.activate();
    void app.commands.execute(RUN_COMMAND);
  };

  const onQuestionShown = ({ target, animationName }: AnimationEvent) => {
    if (animationName !== "hasim-question-shown" || !(target instanceof Element) || revealed.has(target)) return;
    revealed.add(target);
    reveal(target);
  };

  notebook.node.addEventListener("click", onClick);
  notebook.node.addEventListener("animationstart", onQuestionShown);
  for (const type of ["wheel", "pointerdown", "keydown"])
    notebook.node.addEventListener(type, stopScrolling, { passive: true });
  const options = { capture: true, signal: createCloseSignal(panel) }; // before Jupyter's own handlers
  for (const type of ["keydown", "mousedown", "click"]) window.addEventListener(type, onRun, options);
  panel.disposed.connect(stopScrolling);
  const texts = TEXTS[getLanguage(panel)];
  notebook.node.style.setProperty("--hasim-run-hint", JSON.stringify(texts.runHint));
  notebook.node.style.setProperty("--hasim-answer-hint", JSON.stringify(texts.answerHint));
  markCells();
  panel.context.model.contentChanged.connect(markCells);
}
