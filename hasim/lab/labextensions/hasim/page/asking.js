// A cell that begins with `%%predict` asks a question before it runs: see `hasim/lab/magics/predict.py`.
// Shift+Enter is the only key that the lessons teach: so it goes on after an answer, and does not pass an open question.

const NEXT = "notebook:run-cell-and-select-next"; // what Shift+Enter and the run button of the toolbar do
const OPEN = ".hasim-asking:not(.jupyter-widgets-disconnected)"; // nobody can answer when the kernel has ended
const ANSWER = ".hasim-predict-choice";
const TEXT = "textarea, select, input, [contenteditable=true], .cm-editor";
const WORDS = {
  en: {
    run: "Run the cell above and answer its question to read on.",
    answer: "Answer the question above to read on.",
  },
  ja: {
    run: "上のセルを実行して質問に答えると、続きが表示されます。",
    answer: "上の質問に答えると、続きが表示されます。",
  },
};

/** The language of a notebook: that of its folder (`ja`, `ja-pcs`), else that of the page. */
const language = (path) => {
  const named = [path.split("/").at(-2), document.documentElement.lang];
  return named.map((each) => each?.split("-")[0]).find((each) => each in WORDS) || "en";
};

function follow(app, panel, context) {
  const notebook = panel.content, known = new WeakSet();
  let growing; // observes the result of an answer until the learner goes on

  /** Mark the cells that ask: the text below them explains the answer, so it is hidden until there is one. */
  const mark = () => {
    for (const cell of notebook.widgets)
      cell.toggleClass("hasim-asks", cell.model.sharedModel.getSource().startsWith("%%predict"));
  };

  /** Whether a cell has asked and waits for the answer, or is about to ask. */
  const asks = (cell) => cell.hasClass("hasim-asks")
    && (cell.node.querySelector(OPEN) !== null || cell.inputArea?.promptNode?.textContent.includes("*"));

  const select = (index) => {
    notebook.deselectAll();
    notebook.activeCellIndex = index;
    notebook.mode = "command";
  };

  /** Scroll until the end of a question and its result is in view, or as much of it as fits below the question. */
  const reveal = (question) => {
    const scroller = notebook.outerNode ?? notebook.node;
    const place = question.getBoundingClientRect(), view = scroller.getBoundingClientRect();
    const above = place.top - view.top - 8, below = place.bottom - view.bottom + 8;
    if (above < 0) scroller.scrollTop += above;
    else if (below > 0) scroller.scrollTop += Math.min(above, below);
  };

  const rest = () => { growing?.disconnect(); growing = undefined; };

  /** After an answer: choose the next cell, as after any other cell that ran, and keep the result in view. */
  const answered = ({ target }) => {
    const question = target.closest?.(ANSWER) && target.closest(OPEN);
    if (!question) return;
    const next = notebook.widgets.findIndex((cell) => cell.node.contains(question)) + 1;
    setTimeout(() => { // Jupyter has then dealt with the click, which chose the cell of the question
      select(Math.min(next, notebook.widgets.length - 1));
      notebook.activate();
      rest();
      growing = new ResizeObserver(() => reveal(question));
      growing.observe(question);
    });
  };

  /** Show an open question to a learner who is about to pass it. */
  const call = (index) => {
    const question = notebook.widgets[index].node.querySelector(OPEN);
    select(index);
    if (!question) return; // it comes at any moment
    question.tabIndex = -1;
    question.setAttribute("role", "group");
    question.setAttribute("aria-label", question.querySelector("b").textContent);
    question.focus({ preventScroll: true });
    reveal(question);
    question.animate([{ background: "var(--hasim-accent)" }, {}], 600);
  };

  /** Shift+Enter, or the run button: go on in the notebook wherever the focus is, but not past an open question. */
  const going = (event) => {
    const { target } = event, ours = target === document.body || panel.node.contains(target);
    if (!ours || app.shell.currentWidget !== panel || panel.node.closest("[inert]")) return;
    if (!notebook.widgets.some((cell) => cell.hasClass("hasim-asks"))) return; // somebody's own notebook
    const pressed = event.key === "Enter" && event.shiftKey && !event.ctrlKey && !event.altKey && !event.metaKey;
    if (!pressed && !target.closest?.(`[data-command="${NEXT}"]`)) return;
    const within = notebook.node.contains(target);
    if (pressed && !within && target.closest(TEXT)) return;
    const open = notebook.widgets.findIndex(asks);
    const passes = open >= 0 && open <= notebook.activeCellIndex;
    if (!passes && (within || !pressed)) return; // Jupyter does it
    event.preventDefault();
    event.stopImmediatePropagation();
    if (passes) return call(open);
    notebook.activate();
    void app.commands.execute(NEXT);
  };

  const appeared = ({ target, animationName }) => {
    if (animationName !== "hasim-asked" || known.has(target)) return;
    known.add(target);
    reveal(target);
  };

  notebook.node.addEventListener("click", answered);
  notebook.node.addEventListener("animationstart", appeared);
  for (const kind of ["wheel", "pointerdown", "keydown"]) notebook.node.addEventListener(kind, rest, { passive: true });
  const kinds = ["keydown", "mousedown", "click"], first = { capture: true }; // before Jupyter's own
  for (const kind of kinds) window.addEventListener(kind, going, first);
  panel.disposed.connect(() => {
    rest();
    for (const kind of kinds) window.removeEventListener(kind, going, first);
  });
  void context.ready.then(() => {
    for (const [name, text] of Object.entries(WORDS[language(context.path)]))
      notebook.node.style.setProperty(`--hasim-${name}`, JSON.stringify(text));
    mark();
    context.model.contentChanged.connect(mark);
  });
}

export default {
  id: "hasim:asking",
  autoStart: true,
  activate(app) {
    const look = document.createElement("style");
    look.textContent = STYLE;
    document.head.append(look);
    app.docRegistry?.addWidgetExtension("Notebook", { createNew: (panel, context) => follow(app, panel, context) });
  },
};

// The animation changes nothing that is seen: its beginning tells that a question has appeared.
const STYLE = `
.hasim-asking { animation: hasim-asked 1ms; }
@keyframes hasim-asked { from { outline-offset: 0; } }
.hasim-asking:focus { outline: 3px solid var(--hasim-accent); outline-offset: -3px; }
.hasim-asks:is(:not(:has(.jp-OutputArea-child)), :has(${OPEN})) + .jp-MarkdownCell .jp-MarkdownOutput > * {
  display: none; }
.hasim-asks + .jp-MarkdownCell .jp-MarkdownOutput::after { color: var(--jp-ui-font-color2); font-style: italic; }
.hasim-asks:not(:has(.jp-OutputArea-child)) + .jp-MarkdownCell .jp-MarkdownOutput::after { content: var(--hasim-run); }
.hasim-asks:has(${OPEN}) + .jp-MarkdownCell .jp-MarkdownOutput::after { content: var(--hasim-answer); }`;
