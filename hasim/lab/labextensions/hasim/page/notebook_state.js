// Preserves a hasim notebook across page reloads by saving it after each change and restoring the scroll position.
// Also wraps its long lines. JupyterLab's settings for autosave and wrapping would affect the user's other notebooks.

const SAVE_DELAY_MS = 500; // after the last change to a cell
const USER_EVENTS = ["wheel", "touchstart", "pointerdown", "keydown"];

const usesHasim = (model) => [...model.cells].some((cell) => /hasim|^%%(on|write) /.test(cell.sharedModel.getSource()));
const getScroller = (notebook) => notebook.outerNode ?? notebook.node;
const getOffset = (notebook, cell) => cell.node.getBoundingClientRect().top - getScroller(notebook).getBoundingClientRect().top;

/** Save soon after a cell or the record of the learner's work changes, unless the user has turned autosave off. */
function saveOnChange(app, panel, context) {
  // Overlapping saves would be reported as a conflict with another program, so queue them, including manual ones.
  const save = context.save.bind(context);
  let queue = Promise.resolve(), timer;
  context.save = () => { clearTimeout(timer); queue = queue.then(save, save); return queue; };

  const saveIfEnabled = () => {
    const toggle = "docmanager:toggle-autosave";
    if (context.isDisposed || !context.contentsModel?.writable || !usesHasim(context.model)) return;
    if (!app.commands.hasCommand(toggle) || app.commands.isToggled(toggle)) context.save().catch(() => {}); // Jupyter reports it
  };
  const schedule = () => { clearTimeout(timer); timer = setTimeout(saveIfEnabled, SAVE_DELAY_MS); };
  const watchCells = () => { for (const cell of context.model.cells) cell.contentChanged.connect(schedule); };
  watchCells();
  context.model.cells.changed.connect(() => { watchCells(); schedule(); });
  context.model.metadataChanged.connect((_, { key }) => key === "hasim_record" && schedule());
  panel.disposed.connect(() => clearTimeout(timer));
}

/** Keep updating the outputs that were loaded from the file. Jupyter forgets their display IDs when the page is reloaded. */
function followDisplayUpdates(context) {
  const getId = (output) => output.metadata?.hasim_display_id;
  const listOutputs = () => [...context.model.cells].flatMap(({ outputs }) =>
    Array.from({ length: outputs?.length ?? 0 }, (_, index) => ({ outputs, index, id: getId(outputs.get(index)) })));
  const loadedIds = new Set(listOutputs().map(({ id }) => id).filter(Boolean));
  context.sessionContext.iopubMessage.connect((_, { header, content }) => {
    if (header.msg_type !== "update_display_data" || !loadedIds.has(getId(content))) return;
    const output = listOutputs().find(({ id }) => id === getId(content));
    output?.outputs.set(output.index, { output_type: "display_data", data: content.data, metadata: content.metadata });
  });
}

/** Return the active cell, and the first visible cell with its distance from the top of the viewport. */
function getPosition(notebook) {
  const first = notebook.widgets.find((cell) => cell.node.offsetHeight && getOffset(notebook, cell) + cell.node.offsetHeight > 0);
  const active = notebook.activeCell?.model.id;
  return { active, first: first?.model.id ?? active, offset: first ? getOffset(notebook, first) : 0 };
}

/** Scroll to a position and hold it while outputs and the dock change the layout, until the user acts or the active cell changes. */
function restorePosition(panel, { active, first, offset }) {
  const notebook = panel.content, findIndex = (id) => notebook.widgets.findIndex((cell) => cell.model.id === id);
  const anchor = notebook.widgets[findIndex(first)];
  if (!anchor) return;
  if (findIndex(active) >= 0) notebook.activeCellIndex = findIndex(active);
  const scroller = getScroller(notebook);
  const align = () => {
    if (anchor.isDisposed || !notebook.isVisible) return;
    if (!anchor.node.offsetHeight) return void notebook.scrollToItem(findIndex(first), "start").catch(() => {}); // not rendered yet
    const distance = getOffset(notebook, anchor) - offset;
    if (Math.abs(distance) >= 1) scroller.scrollTop += distance;
  };
  const observer = new ResizeObserver(align);
  const release = () => {
    observer.disconnect();
    scroller.removeEventListener("scroll", align);
    for (const type of USER_EVENTS) window.removeEventListener(type, release, true);
  };
  for (const element of [scroller, ...notebook.widgets.map((cell) => cell.node)]) observer.observe(element);
  scroller.addEventListener("scroll", align, { passive: true });
  for (const type of USER_EVENTS) window.addEventListener(type, release, { capture: true, passive: true });
  notebook.activeCellChanged.connect(release);
  panel.disposed.connect(release);
}

async function connectNotebook(app, panel, context) {
  await context.ready;
  const getKey = () => `hasim:position:${context.path}`;
  const mark = () => panel.toggleClass("hasim-notebook", usesHasim(context.model));
  mark();
  context.model.contentChanged.connect(() => panel.hasClass("hasim-notebook") || mark());
  saveOnChange(app, panel, context);
  followDisplayUpdates(context);
  await panel.revealed;
  const storePosition = () => {
    if (panel.hasClass("hasim-notebook")) sessionStorage.setItem(getKey(), JSON.stringify(getPosition(panel.content)));
  };
  window.addEventListener("pagehide", storePosition);
  panel.disposed.connect(() => window.removeEventListener("pagehide", storePosition));
  const position = sessionStorage.getItem(getKey());
  sessionStorage.removeItem(getKey());
  if (position) restorePosition(panel, JSON.parse(position));
}

export default {
  id: "hasim:notebook-state",
  autoStart: true,
  activate(app) {
    document.head.append(Object.assign(document.createElement("style"), { textContent: STYLE }));
    app.docRegistry?.addWidgetExtension("Notebook", {
      createNew: (panel, context) => void connectNotebook(app, panel, context).catch(console.warn),
    });
  },
};

// CodeMirror detects wrapping from the computed style. The text below a saved, unanswered prediction stays hidden.
const STYLE = `
.hasim-notebook .jp-Cell .jp-InputArea .cm-content { white-space: break-spaces; overflow-wrap: anywhere; flex-shrink: 1; }
.hasim-notebook :is(.jp-MarkdownOutput pre > code, .jp-OutputArea-output pre) {
  white-space: pre-wrap; word-break: normal; overflow-wrap: anywhere; }
.jp-Cell:has(.hasim-prediction-open):not(:has(.hasim-predict)) + .jp-MarkdownCell .jp-MarkdownOutput > * { display: none; }
.jp-Cell:has(.hasim-prediction-open):not(:has(.hasim-predict)) + .jp-MarkdownCell .jp-MarkdownOutput::after {
  content: var(--hasim-run-hint); }`;
