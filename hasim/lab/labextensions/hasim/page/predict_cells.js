// Keyboard handling for `%%predict` cells, which ask a question before they run.
// Shift+Enter is the only key that the lessons teach, so it continues after an answer and stops at an unanswered question.

const RUN_COMMAND = "notebook:run-cell-and-select-next"; // bound to Shift+Enter and the toolbar's run button
const QUESTION = ".hasim-predict";
const UNANSWERED = ".hasim-unanswered:not(.jupyter-widgets-disconnected)"; // without a kernel, it cannot be answered
const CHOICE = ".hasim-predict-choice";
const TEXT_INPUT = "textarea, select, input, [contenteditable=true], .cm-editor";
const WIDGET_MIME = "application/vnd.jupyter.widget-view+json";
const RENDER_TIMEOUT_MS = 10_000; // a question that fails to render must not block the notebook
const MESSAGES = {
  en: {
    run: "Run the cell above and answer its question to continue.",
    answer: "Answer the question above to continue.",
  },
  ja: {
    run: "上のセルを実行して質問に答えると、続きが表示されます。",
    answer: "上の質問に答えると、続きが表示されます。",
  },
};

/** Return the language of the notebook's folder (`ja`, `ja-pcs`), or else that of the page. */
const getLanguage = (path) => {
  const candidates = [path.split("/").at(-2), document.documentElement.lang];
  return candidates.map((name) => name?.split("-")[0]).find((lang) => lang in MESSAGES) || "en";
};

function connectNotebook(app, panel, context) {
  const notebook = panel.content, revealed = new WeakSet();
  const executedAt = new WeakMap(); // by cell model
  let resultObserver; // keeps a growing result in view until the next user input

  /** Mark the `%%predict` cells. The text below one explains the answer, so it is hidden until there is an answer. */
  const markCells = () => {
    for (const cell of notebook.widgets) {
      cell.toggleClass("hasim-predict-cell", cell.model.sharedModel.getSource().startsWith("%%predict"));
      cell.model.stateChanged.connect(onCellStateChanged); // no effect if already connected
    }
  };

  const onCellStateChanged = (model, { name, newValue }) => {
    if (name === "executionCount" && newValue) executedAt.set(model, performance.now());
  };

  /** Whether a cell has just run and its question, a widget, is still being rendered. */
  const isRendering = (cell) => performance.now() - executedAt.get(cell.model) < RENDER_TIMEOUT_MS
    && cell.model.outputs.get(0)?.data[WIDGET_MIME] !== undefined && cell.node.querySelector(QUESTION) === null;

  /** Whether a cell is waiting for an answer or is about to ask its question. */
  const isUnanswered = (cell) => cell.hasClass("hasim-predict-cell")
    && (cell.node.querySelector(UNANSWERED) !== null || cell.inputArea?.promptNode?.textContent.includes("*") || isRendering(cell));

  const selectCell = (index) => {
    notebook.deselectAll();
    notebook.activeCellIndex = index;
    notebook.mode = "command";
  };

  /** Scroll as much of a question and its result into view as fits, without hiding the top. */
  const reveal = (question) => {
    const scroller = notebook.outerNode ?? notebook.node;
    const box = question.getBoundingClientRect(), viewport = scroller.getBoundingClientRect();
    if (!box.height) return; // not rendered, so it has no position
    const above = box.top - viewport.top - 8, below = box.bottom - viewport.bottom + 8;
    if (above < 0) scroller.scrollTop += above;
    else if (below > 0) scroller.scrollTop += Math.min(above, below);
  };

  const stopScrolling = () => { resultObserver?.disconnect(); resultObserver = undefined; };

  /** After a click on an answer or its result, select the next cell, so that Shift+Enter does not ask again. */
  const onClick = ({ target, detail: clickCount }) => {
    const question = target.closest?.(QUESTION);
    if (!question) return;
    const isOpen = question.matches(UNANSWERED);
    if (isOpen ? !target.closest(CHOICE) : !clickCount || target.closest(TEXT_INPUT)) return; // the count is 0 for keyboard activation
    // Not deferred: on a busy page, the next key press would arrive before a timer fires.
    selectCell(Math.min(notebook.widgets.findIndex((cell) => cell.node.contains(question)) + 1, notebook.widgets.length - 1));
    notebook.activeCell.node.focus({ preventScroll: true });
    if (!isOpen) return;
    stopScrolling();
    resultObserver = new ResizeObserver(() => reveal(question));
    resultObserver.observe(question);
  };

  const highlightQuestion = (index) => {
    const question = notebook.widgets[index].node.querySelector(UNANSWERED);
    selectCell(index);
    if (!question) return; // not rendered yet
    question.tabIndex = -1;
    question.setAttribute("role", "group");
    question.setAttribute("aria-label", question.querySelector("b").textContent);
    question.focus({ preventScroll: true });
    reveal(question);
    question.animate([{ background: "var(--hasim-accent)" }, {}], 600);
  };

  /** On Shift+Enter or the run button, continue wherever the focus is, but not past an unanswered question. */
  const onRun = (event) => {
    const { target } = event, isInPanel = target === document.body || panel.node.contains(target);
    if (!isInPanel || app.shell.currentWidget !== panel || panel.node.closest("[inert]")) return;
    if (!notebook.widgets.some((cell) => cell.hasClass("hasim-predict-cell"))) return;
    const isShiftEnter = event.key === "Enter" && event.shiftKey && !event.ctrlKey && !event.altKey && !event.metaKey;
    if (!isShiftEnter && !target.closest?.(`[data-command="${RUN_COMMAND}"]`)) return;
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

  const onQuestionShown = ({ target, animationName }) => {
    if (animationName !== "hasim-question-shown" || revealed.has(target)) return;
    revealed.add(target);
    reveal(target);
  };

  notebook.node.addEventListener("click", onClick);
  notebook.node.addEventListener("animationstart", onQuestionShown);
  for (const type of ["wheel", "pointerdown", "keydown"]) notebook.node.addEventListener(type, stopScrolling, { passive: true });
  const runEvents = ["keydown", "mousedown", "click"], capture = { capture: true }; // before Jupyter's own handlers
  for (const type of runEvents) window.addEventListener(type, onRun, capture);
  panel.disposed.connect(() => {
    stopScrolling();
    for (const type of runEvents) window.removeEventListener(type, onRun, capture);
  });
  void context.ready.then(() => {
    for (const [name, text] of Object.entries(MESSAGES[getLanguage(context.path)]))
      notebook.node.style.setProperty(`--hasim-${name}-hint`, JSON.stringify(text));
    markCells();
    context.model.contentChanged.connect(markCells);
  });
}

export default {
  id: "hasim:predict-cells",
  autoStart: true,
  activate(app) {
    document.head.append(Object.assign(document.createElement("style"), { textContent: STYLE }));
    app.docRegistry?.addWidgetExtension("Notebook", { createNew: (panel, context) => connectNotebook(app, panel, context) });
  },
};

// The animation is invisible. Its start event signals that a question has been rendered.
const STYLE = `
.hasim-unanswered { animation: hasim-question-shown 1ms; }
@keyframes hasim-question-shown { from { outline-offset: 0; } }
.hasim-unanswered:focus { outline: 3px solid var(--hasim-accent); outline-offset: -3px; }
.hasim-predict-cell:is(:not(:has(.jp-OutputArea-child)), :has(${UNANSWERED})) + .jp-MarkdownCell .jp-MarkdownOutput > * {
  display: none; }
.hasim-predict-cell + .jp-MarkdownCell .jp-MarkdownOutput::after { color: var(--jp-ui-font-color2); font-style: italic; }
.hasim-predict-cell:not(:has(.jp-OutputArea-child)) + .jp-MarkdownCell .jp-MarkdownOutput::after { content: var(--hasim-run-hint); }
.hasim-predict-cell:has(${UNANSWERED}) + .jp-MarkdownCell .jp-MarkdownOutput::after { content: var(--hasim-answer-hint); }`;
