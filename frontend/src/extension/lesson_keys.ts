// Shift+Enter is the only key that the lessons teach. It continues from anywhere, but stops at an open card.
// Jupyter's other single-key shortcuts would delete cells or expose Markdown when a learner types outside the terminal.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { Cell } from "@jupyterlab/cells";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { isHiddenKind } from "./cell_kinds";
import { isLive, isOriginal, type LessonFlow, readProgress } from "./lesson_flow";
import { createCloseSignal, isRunning } from "./notebooks";

const RUN_COMMAND = "notebook:run-cell-and-select-next"; // bound to Shift+Enter and the toolbar's run button
const TEXT_INPUT = ".hasim-editor, textarea, select, input, [contenteditable=true], .cm-editor";
const TERMINAL_INPUT = ".hasim-terminal-input";

export function attachLessonKeys(app: JupyterFrontEnd, panel: NotebookPanel, flow: LessonFlow): void {
  const notebook = panel.content;
  const isInFront = () => app.shell.currentWidget === panel && !panel.node.closest("[inert]");
  const isHidden = (cell: Cell) => flow.isLesson && isOriginal(cell) && isHiddenKind(readProgress(cell).kind);
  const consume = (event: Event) => {
    event.preventDefault();
    event.stopImmediatePropagation();
  };

  /** Return the visible input of a cell's terminal, which may have moved to the Board. */
  function findTerminal(cell?: Cell): HTMLElement | undefined {
    const movedId = cell?.node.querySelector(".hasim-terminal-link")?.getAttribute("aria-controls");
    const host = movedId ? panel.node.querySelector(`#${movedId}`) : cell?.node;
    return [...(host?.querySelectorAll<HTMLElement>(TERMINAL_INPUT) ?? [])].find((input) => input.offsetParent);
  }

  function highlight(cell: Cell): void {
    flow.select(cell);
    flow.keepInView(cell);
    findTerminal(cell)?.focus({ preventScroll: true });
    cell.node.querySelector(".hasim-card")?.animate([{ boxShadow: "0 0 0 6px var(--hasim-accent)" }, {}], 600);
  }

  /** Do the next thing at a cell. A card that is already shown is never run again. */
  function proceed(cell: Cell, isEditing: boolean): void {
    const { kind, state } = readProgress(cell);
    const next = notebook.widgets[notebook.widgets.indexOf(cell) + 1];
    const isCard = ["step", "question", "exercise"].includes(kind);
    const isShown = isCard
      ? state === "finished" || isLive(cell)
      : kind === "setup" && panel.hasClass("hasim-connected");
    if (isCard && (state === "new" || isEditing)) void flow.run(cell, kind);
    else if (isCard && (cell === flow.stop || isRunning(cell))) {
      if (cell.node.querySelector(".hasim-live.jupyter-widgets-disconnected")) void flow.run(cell, kind);
      else highlight(cell);
    } else if (kind === "text" && flow.isLesson && isOriginal(cell) && next && next === flow.stop && !isEditing) {
      highlight(next); // Jupyter would not follow the card as it grows
    } else if (kind !== "text" && !isOriginal(cell) && flow.isWithheld(next)) {
      void app.commands.execute("notebook:run-cell"); // selecting the next cell would pass the open card
    } else if (isShown && next && !isEditing) {
      flow.select(next);
      flow.keepInView(next);
      if (!["text", "python"].includes(readProgress(next).kind)) proceed(next, false); // Python needs its own key press
    } else if (isHidden(cell)) {
      void flow.run(cell, kind);
    } else if (kind === "python" && isOriginal(cell) && !cell.editorWidget?.node.offsetParent) {
      void notebook.scrollToCell(cell); // its code must be in view first
    } else {
      flow.select(cell);
      void app.commands.execute(RUN_COMMAND);
    }
  }

  function onRun(event: Event, target: Element): void {
    flow.update();
    const cell = notebook.activeCell;
    const hasCards = flow.isLesson || notebook.widgets.some((each) => readProgress(each).kind === "question");
    const isEditing = !!target.closest(".jp-InputArea-editor");
    if (!cell || !hasCards || notebook.selectedCells.length > 1) return;
    if (target.closest(TEXT_INPUT) && !isEditing && !target.matches(TERMINAL_INPUT)) return;
    consume(event);
    if (event.type === "mousedown") return;
    const wasHidden = isHidden(cell);
    void flow.wake().then(() => {
      // The kernel may have found code in a cell that the learner saw as a button.
      if (!cell.isDisposed && (isHidden(cell) || !wasHidden)) proceed(cell, isEditing);
    });
  }

  function onKey(event: KeyboardEvent, target: Element): void {
    const cell = notebook.activeCell;
    const hasModifier = event.ctrlKey || event.altKey || event.metaKey;
    const isRunKey = event.key === "Enter" && (hasModifier ? !!cell && isHidden(cell) : event.shiftKey);
    if (isRunKey) return void onRun(event, target);
    if (hasModifier || !flow.isLesson || !cell || !isOriginal(cell) || target.closest(TEXT_INPUT)) return;
    const isOnBoard = !!target.closest(".hasim-dock");
    if (!isOnBoard && !notebook.node.contains(target)) return;
    if (/^\S$/.test(event.key)) (findTerminal(cell) ?? findTerminal(flow.stop))?.focus();
    if (isOnBoard) return;
    const isEditable = ["shell", "python", "question"].includes(readProgress(cell).kind) && target === cell.node;
    const isAtEnd = event.key === "ArrowDown" && cell === flow.stop;
    if (event.key.length === 1 || isAtEnd || (event.key === "Enter" && !isEditable)) event.stopPropagation();
    if (event.key === " " && target.matches(".jp-Cell, .hasim-card")) event.preventDefault(); // it would scroll past the end of the lesson
  }

  function onEvent(event: Event): void {
    const { target } = event;
    if (!(target instanceof Element) || !isInFront() || !(target === document.body || panel.node.contains(target)))
      return;
    if (event instanceof KeyboardEvent) onKey(event, target);
    else if (event.type !== "dblclick" && target.closest(`[data-command="${RUN_COMMAND}"]`)) onRun(event, target);
    else if (event.type === "dblclick" && target.closest('[data-hasim-cell="text"]')) event.stopPropagation();
  }

  const options = { capture: true, signal: createCloseSignal(panel) }; // before Jupyter's own handlers
  for (const type of ["keydown", "mousedown", "click", "dblclick"]) window.addEventListener(type, onEvent, options);
}
