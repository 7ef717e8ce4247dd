// Preserves a hasim notebook across page reloads by saving it after each change and restoring the scroll position.
// JupyterLab's setting for the autosave interval would affect the user's other notebooks.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { Cell } from "@jupyterlab/cells";
import type { Notebook, NotebookPanel } from "@jupyterlab/notebook";
import type { KernelMessage } from "@jupyterlab/services";
import { afterLoading } from "../private_api";
import type { Connection } from "./connection";
import { type LessonFlow, readProgress } from "./lesson_flow";
import { createCloseSignal, listOutputs } from "./notebooks";
import { getStorageKey } from "./real_file";
import { RECORD_KEY } from "./record";

interface ScrollPosition {
  active?: string;
  first?: string;
  offset: number;
}

const SAVE_DELAY_MS = 500; // after the last change to a cell
const UNFOCUSED_SAVE_DELAY_MS = 1500; // of two pages that share a kernel, the one that saves second becomes stale
const MARGIN_PX = 4;
const USER_EVENTS = ["wheel", "touchstart", "pointerdown", "keydown"];

/** The function that ends the current `holdCell` of each notebook. */
const releaseHolds = new WeakMap<NotebookPanel, () => void>();

const getOffset = (notebook: Notebook, cell: Cell) =>
  cell.node.getBoundingClientRect().top - notebook.outerNode.getBoundingClientRect().top;

/** Whether the notebook can be saved now, and the user has not turned autosave off. */
export function canAutosave(
  { commands }: JupyterFrontEnd,
  { context }: NotebookPanel,
  connection: Connection,
): boolean {
  if (context.isDisposed || !context.contentsModel?.writable) return false;
  if (connection.status === "connecting" || connection.isCutOff) return false;
  const toggle = "docmanager:toggle-autosave";
  return !commands.hasCommand(toggle) || commands.isToggled(toggle);
}

/** Save soon after a cell or the record of the learner's work changes, unless the user has turned autosave off. */
function saveOnChange(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): void {
  const { context } = panel;
  let timer: ReturnType<typeof setTimeout> | undefined;
  connection.guard.saveRequested.connect(() => clearTimeout(timer), panel);
  // Jupyter considers a notebook saved even if it has changed during the save.
  let hasNewChanges = false;
  context.saveState.connect((_, state) => {
    if (state === "started") hasNewChanges = false;
    else if (hasNewChanges) context.model.dirty = true;
  }, panel);

  const saveIfEnabled = () => {
    if (canAutosave(app, panel, connection)) connection.guard.saveQuietly().catch(() => {}); // Jupyter reports it
  };
  const schedule = () => {
    if (panel.isDisposed) return; // another view of the notebook may remain
    hasNewChanges = true;
    clearTimeout(timer);
    timer = setTimeout(saveIfEnabled, document.hasFocus() ? SAVE_DELAY_MS : UNFOCUSED_SAVE_DELAY_MS);
  };
  const watchCells = () => {
    for (const cell of context.model.cells) cell.contentChanged.connect(schedule);
  };
  watchCells();
  context.model.cells.changed.connect(() => {
    watchCells();
    schedule();
  });
  context.model.metadataChanged.connect((_, { key }) => key === RECORD_KEY && schedule());
  connection.statusChanged.connect(() => context.model.dirty && schedule());
  panel.disposed.connect(() => clearTimeout(timer));
}

/** Keep updating the outputs that were loaded from the file. Jupyter forgets their display IDs at every load. */
function followDisplayUpdates({ context }: NotebookPanel): void {
  const listIds = () => new Set(listOutputs(context.model).map(({ output }) => output.metadata.hasim_display_id));
  let loadedIds = listIds();
  afterLoading(context.model, () => {
    loadedIds = listIds();
  });
  context.sessionContext.iopubMessage.connect((_, message) => {
    if (message.header.msg_type !== "update_display_data") return;
    const { data, metadata } = (message as KernelMessage.IUpdateDisplayDataMsg).content;
    const id = metadata?.hasim_display_id;
    if (!id || !loadedIds.has(id)) return;
    const found = listOutputs(context.model).find(({ output }) => output.metadata.hasim_display_id === id);
    found?.cell.outputs.set(found.index, { output_type: "display_data", data, metadata });
  });
}

/** Return the active cell, and the first visible cell with its distance from the top of the viewport. */
function getPosition(notebook: Notebook): ScrollPosition {
  const first = notebook.widgets.find(
    (cell) => cell.node.offsetHeight && getOffset(notebook, cell) + cell.node.offsetHeight > 0,
  );
  const active = notebook.activeCell?.model.id;
  return { active, first: first?.model.id ?? active, offset: first ? getOffset(notebook, first) : 0 };
}

/**
 * Hold a cell at a distance from the top of the viewport while outputs and the dock change the layout,
 * until the user acts or the active cell changes.
 */
function holdCell(panel: NotebookPanel, findCell: () => Cell | undefined, getTarget: (cell: Cell) => number): void {
  const notebook = panel.content;
  const scroller = notebook.outerNode;
  const align = () => {
    const cell = notebook.isVisible && findCell();
    if (!cell || cell.isDisposed) return;
    const isRendered = cell.node.offsetHeight > 0;
    if (!isRendered) return void notebook.scrollToItem(notebook.widgets.indexOf(cell), "start").catch(() => {});
    const distance = getOffset(notebook, cell) - getTarget(cell);
    if (Math.abs(distance) >= 1) scroller.scrollTop += distance;
  };
  const observer = new ResizeObserver(align);
  const release = () => {
    observer.disconnect();
    scroller.removeEventListener("scroll", align);
    for (const type of USER_EVENTS) window.removeEventListener(type, release, true);
  };
  releaseHolds.get(panel)?.();
  releaseHolds.set(panel, release);
  for (const element of [scroller, ...notebook.widgets.map((cell) => cell.node)]) observer.observe(element);
  scroller.addEventListener("scroll", align, { passive: true });
  for (const type of USER_EVENTS) window.addEventListener(type, release, { capture: true, passive: true });
  notebook.activeCellChanged.connect(release);
  panel.disposed.connect(release);
}

/** Hold a cell a third of the way down the viewport, or as much higher as it takes to show its end. */
function holdInView(panel: NotebookPanel, findCell: () => Cell | undefined): void {
  holdCell(panel, findCell, ({ node }) => {
    const { clientHeight } = panel.content.outerNode;
    const room = clientHeight - node.offsetHeight - MARGIN_PX;
    return Math.max(MARGIN_PX, Math.min(clientHeight / 3, room));
  });
}

const findById = (notebook: Notebook, id?: string) => notebook.widgets.find((cell) => cell.model.id === id);

function activate(notebook: Notebook, cell: Cell | undefined): void {
  if (cell) notebook.activeCellIndex = notebook.widgets.indexOf(cell);
}

/** Show the cell at which a lesson waits. In any other notebook, restore the position from before a reload. */
async function keepPosition(panel: NotebookPanel, flow: LessonFlow): Promise<void> {
  await panel.revealed;
  const notebook = panel.content;
  const stop = findById(notebook, flow.findSavedStop());
  const getKey = () => getStorageKey("position", panel.context.path);
  const saved: ScrollPosition | null = JSON.parse(sessionStorage.getItem(getKey()) ?? "null");
  sessionStorage.removeItem(getKey());
  const store = () => sessionStorage.setItem(getKey(), JSON.stringify(getPosition(notebook)));
  window.addEventListener("pagehide", store, { signal: createCloseSignal(panel) });
  // A card that was opening during the reload looks finished until it resumes. Selecting a later cell would pass it.
  const canSelectStop = stop && (!saved || (stop === flow.stop && readProgress(stop).state === "open"));
  activate(notebook, canSelectStop ? stop : findById(notebook, saved?.active));
  const findFirst = () => findById(notebook, saved?.first);
  if (stop) holdInView(panel, () => flow.findCurrent());
  else if (saved) holdCell(panel, findFirst, () => saved.offset);
}

/** Select a cell, and hold it in view until the user acts. */
export function showCell(panel: NotebookPanel, id: string | undefined): void {
  const cell = findById(panel.content, id);
  activate(panel.content, cell);
  if (cell) holdInView(panel, () => cell);
}

export function attachNotebookState(
  app: JupyterFrontEnd,
  panel: NotebookPanel,
  connection: Connection,
  flow: LessonFlow,
): void {
  saveOnChange(app, panel, connection);
  followDisplayUpdates(panel);
  keepPosition(panel, flow).catch(console.warn); // the browser may block its storage
  // Without a kernel, the cards above are replaced by their saved copies, whose heights differ.
  // The hold stays with one cell: a restart may be noticed during Run All, after which an earlier exercise is current.
  connection.kernelEnded.connect(() => {
    const current = flow.findCurrent();
    if (current && flow.isOnScreen(current)) holdInView(panel, () => current);
  });
}
