// Presents a notebook as a lesson. It hides the calls that create cards, opens a step or a question when the learner
// reaches it, and withholds the rest of the lesson until that card is done or skipped, or a code cell has run.

import type { Cell, CodeCell, ICodeCellModel } from "@jupyterlab/cells";
import type { NotebookPanel } from "@jupyterlab/notebook";
import type { OutputArea } from "@jupyterlab/outputarea";
import { createBox, createButton, createText } from "../dom";
import { TEXTS } from "../texts";
import {
  type CellKind,
  type CellProgress,
  classifyCode,
  findStop,
  isCardKind,
  isHiddenKind,
  isPlainCode,
} from "./cell_kinds";
import { type Connection, OPEN_CELL_CODE } from "./connection";
import { readExamNumber, showsOtherExam } from "./exam_number";
import { getLanguage, getSource, isCodeCell, isRunning } from "./notebooks";
import { readBoardCells } from "./screen";

const SKIPPED_KEY = "hasim_skipped";
const TITLE_KEY = "hasim_title";
const ADDED_CELL_ID = /^[0-9a-f]{8}-[0-9a-f-]{27}$/; // Jupyter gives a new cell a UUID
const IMPORTS_ONLY = /^from hasim\.lab import [^(\n]*$/; // and perhaps the number of an exam
const ANIMATION_POLL_MS = 150;
const PREVIEW_HEIGHT_PX = 120; // of what follows a finished cell, which shows that the lesson goes on
const SCROLL_MARGIN_PX = 4;

/** Why the page opens a cell. The kernel reads this with `hasim.lab.notebook.get_request_metadata`. */
type RequestMetadata = {
  /** The cell must not reset a cluster that is in use. */
  hasim_unrequested?: boolean;
  /** The cell's Board continues its saved session. */
  hasim_resuming?: boolean;
  /** The learner has already answered the cell's question. */
  hasim_answer?: string;
};

const listOutputs = ({ outputs }: ICodeCellModel) =>
  Array.from({ length: outputs.length }, (_, index) => outputs.get(index));

/** Whether a cell came with the lesson, and was not added by the learner. */
export const isOriginal = (cell: Cell): boolean => !ADDED_CELL_ID.test(cell.model.id);

/** Whether a cell shows a widget that is connected to the kernel. */
export const isLive = (cell: Cell): boolean =>
  !!cell.node.querySelector(".hasim-live:not(.jupyter-widgets-disconnected)");

/** Whether a cell's card has the given status, unless the learner has clicked Skip. */
function hasCard(cell: Cell, status: "open" | "skipped" | "deferred"): boolean {
  return hasMarkup(cell, `data-hasim-card="${status}"`);
}

/** Whether the learner has skipped a cell's card, with Skip or by running a later cell. */
const isSkipped = (cell: Cell): boolean => !!cell.model.getMetadata(SKIPPED_KEY) || hasCard(cell, "skipped");

function hasMarkup({ model }: Cell, markup: string): boolean {
  if (!isCodeCell(model) || model.getMetadata(SKIPPED_KEY)) return false;
  return listOutputs(model).some(({ data }) => String(data["text/html"]).includes(markup));
}

/** Read the progress from the saved outputs, which are available before the widgets are, and without a kernel. */
export function readProgress(cell: Cell): CellProgress {
  const { model } = cell;
  if (!isCodeCell(model) || model.isDisposed) return { kind: "text", state: "new" }; // disposed while a backup is opened
  const kind = classifyCode(getSource(cell), model.getMetadata("hasim"));
  if (isRunning(cell)) return { kind, state: "open" };
  // The page may have been left before the output arrived. A cell that hides its code then needs its button again.
  const needsOutput = isHiddenKind(kind) && !IMPORTS_ONLY.test(getSource(cell));
  if (!model.outputs.length && (needsOutput || !model.executionCount)) return { kind, state: "new" };
  if (listOutputs(model).some(({ type }) => type === "error")) return { kind: "python", state: "finished" }; // show the code that failed
  return { kind, state: hasCard(cell, "open") || hasCard(cell, "deferred") ? "open" : "finished" };
}

export class LessonFlow {
  /** Whether the notebook has a set-up cell. Elsewhere, a question withholds only the text directly below it. */
  isLesson = false;
  /** The step, question or code cell at which the lesson waits. */
  stop: Cell | undefined;
  /** Restores the simulation if its kernel has ended. The learner's requests wait for it. */
  wake = (): Promise<void> => Promise.resolve();
  isResuming = false;
  /** The last cell that has been selected. The table of contents and the search can select a withheld one. */
  private furthest: Cell | undefined;
  private hasUserActed = false;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private sizeObserver: ResizeObserver | undefined;
  private readonly controls = new WeakMap<Cell, HTMLElement>();
  private readonly opened = new WeakSet<Cell>();
  /** The exam number with which a card was last reopened. */
  private readonly examNumbers = new WeakMap<Cell, string>();

  constructor(
    private readonly panel: NotebookPanel,
    private readonly connection: Connection,
  ) {
    const { content: notebook, context, sessionContext } = panel;
    const schedule = () => this.scheduleUpdate();
    context.model.contentChanged.connect(schedule, panel);
    sessionContext.statusChanged.connect(schedule, panel);
    notebook.activeCellChanged.connect(() => (this.isWithheld(notebook.activeCell) ? this.update() : schedule()));
    notebook.outerNode.addEventListener("scroll", schedule, { passive: true });
    for (const type of ["wheel", "touchmove", "click", "keydown"])
      panel.node.addEventListener(type, (event) => this.onInput(event), { capture: true, passive: true });
    panel.disposed.connect(() => this.sizeObserver?.disconnect());
    this.update();
  }

  /** Return the ID of the cell at which a lesson that was saved halfway waits. */
  findSavedStop(): string | undefined {
    if (this.panel.isDisposed || this.hasUserActed) return;
    this.update();
    return this.findCurrent()?.model.id;
  }

  /** Return the exercise whose Board is in front, the cell at which the lesson waits, or the exercise to go on with. */
  findCurrent(): Cell | undefined {
    const hasBegun = this.cells.map(readProgress).some(({ kind, state }) => kind !== "setup" && state !== "new");
    if (!this.isLesson || !hasBegun) return;
    const { front } = readBoardCells(this.panel.context.model);
    const cell = this.cells.find(({ model }) => model.id === front);
    const { kind, state } = cell ? readProgress(cell) : { kind: "text", state: "new" };
    const isAtExercise = kind === "exercise" && (state === "open" || (state === "finished" && !this.stop));
    return isAtExercise ? cell : (this.stop ?? this.findExercise());
  }

  /** Return the selected exercise if it is open, or else the first open one, or else the first that has not begun. */
  private findExercise(): Cell | undefined {
    const open = this.cells.filter((cell) => readProgress(cell).state === "open");
    const isNew = ({ kind, state }: CellProgress) => kind === "exercise" && state === "new";
    const selected = open.find((cell) => cell === this.panel.content.activeCell);
    return selected ?? open[0] ?? this.cells.find((cell) => isNew(readProgress(cell)));
  }

  private get cells(): readonly Cell[] {
    return this.panel.content.widgets;
  }

  isWithheld(cell: Cell | null | undefined): boolean {
    return !!cell?.hasClass("hasim-withheld");
  }

  select(cell: Cell): void {
    const notebook = this.panel.content;
    notebook.deselectAll();
    notebook.activeCellIndex = this.cells.indexOf(cell);
    notebook.mode = "command";
    cell.node.focus({ preventScroll: true });
  }

  /** Run a cell at the learner's request. Its code is executed only if they have seen it as a Python cell. */
  async run(cell: Cell, shownKind: CellKind): Promise<void> {
    this.select(cell);
    this.keepInView(cell);
    await this.wake();
    const first = this.cells.find(({ model }) => isCodeCell(model));
    if (first && first !== cell && IMPORTS_ONLY.test(getSource(first))) await this.open(first);
    await (shownKind === "python" ? this.execute(cell) : this.open(cell));
    // Otherwise Shift+Enter would run the commands a second time.
    const next = this.cells[this.cells.indexOf(cell) + 1];
    if (next && cell === this.panel.content.activeCell && readProgress(cell).state === "finished") this.select(next);
  }

  /** Open the set-up cell and select the next one. The page stays at its title, however long the introduction is. */
  async start(): Promise<void> {
    const index = this.cells.findIndex(({ model }) => isCodeCell(model));
    this.select(this.cells[index + 1] ?? this.cells[index]);
    await this.open(this.cells[index]);
    // The second half of the short test has a button that says what it starts. A plain Start would invite a click.
    for (const cell of this.cells.slice(index + 1))
      if (isOriginal(cell) && readProgress(cell).kind === "setup") await this.open(cell);
  }

  /** Let the next card open without waiting for a click or a key, because the learner has returned to the lesson. */
  allowOpening(): void {
    this.hasUserActed = true;
    this.update();
    this.scheduleUpdate();
  }

  /** Keep as much of a growing cell in view as possible without hiding the top of `anchor`, until the learner scrolls. */
  keepInView(cell: Cell, anchor = cell): void {
    const scroller = this.panel.content.outerNode;
    this.sizeObserver?.disconnect();
    this.sizeObserver = new ResizeObserver(() => {
      // A task can fill the viewport, so a notice above it may have to leave.
      const first = anchor.node.querySelector(".hasim-card:has(.hasim-terminal, .hasim-terminal-link)") ?? anchor.node;
      const [box, anchorBox, viewport] = [cell.node, first, scroller].map((node) => node.getBoundingClientRect());
      if (!box.height) return;
      const above = anchorBox.top - viewport.top - SCROLL_MARGIN_PX;
      const margin = readProgress(cell).state === "finished" ? PREVIEW_HEIGHT_PX : SCROLL_MARGIN_PX;
      const distance = Math.min(above, box.bottom - viewport.bottom + margin);
      if (distance > 0) scroller.scrollTop += distance;
      else if (above < 0 && anchor === cell && box.height < viewport.height) scroller.scrollTop += above;
    });
    const index = this.cells.indexOf(cell);
    for (const { node } of this.cells.slice(index, index + 2)) this.sizeObserver.observe(node);
  }

  private onInput(event: Event): void {
    const { type, target } = event;
    const isAction = type === "click" || (event instanceof KeyboardEvent && event.key === "Enter");
    this.hasUserActed = true;
    this.scheduleUpdate();
    const card = target instanceof Element && ["click", "keydown"].includes(type) && target.closest(".hasim-card");
    const cell = card && this.cells.find(({ node }) => node.contains(card));
    if (cell) this.keepInView(cell);
    else if (target instanceof Node && this.panel.content.node.contains(target)) this.sizeObserver?.disconnect();
    else if (isAction && this.stop && readProgress(this.stop).state === "open" && this.isOnScreen(this.stop))
      this.keepInView(this.stop); // a click or a command on the Board can add a verdict to the open card
  }

  isOnScreen(cell: Cell): boolean {
    const [box, viewport] = [cell.node, this.panel.content.outerNode].map((node) => node.getBoundingClientRect());
    return box.height > 0 && box.top <= viewport.bottom && box.bottom >= viewport.top;
  }

  /** Let the kernel show what a cell names, such as a task. The cell's text travels as data, and is not executed. */
  open(cell: Cell, metadata: RequestMetadata = {}): Promise<void> {
    return this.submit(cell, async (codeCell) => {
      const { model, outputArea } = codeCell;
      model.clearExecution();
      codeCell.outputHidden = false;
      model.trusted = true; // all of its outputs now come from this kernel
      model.executionState = "running";
      const data = { ...metadata, cellId: model.id, hasim_text: getSource(cell) };
      const area = outputArea.constructor as typeof OutputArea;
      const reply = area.execute(OPEN_CELL_CODE, outputArea, this.panel.sessionContext, data);
      const { future } = outputArea;
      try {
        model.executionCount = (await reply)?.content.execution_count ?? null;
      } finally {
        if (!cell.isDisposed && outputArea.future === future) model.executionState = "idle";
      }
    });
  }

  /** Execute the code of a cell. Unlike Jupyter's command, this neither scrolls nor moves the focus. */
  private execute(cell: Cell): Promise<void> {
    const { sessionContext } = this.panel;
    return this.submit(cell, (codeCell) => (cell.constructor as typeof CodeCell).execute(codeCell, sessionContext));
  }

  private async submit(cell: Cell, send: (cell: CodeCell) => Promise<unknown>): Promise<void> {
    if (cell.isDisposed) return;
    try {
      if (this.connection.status === "connecting") await this.panel.sessionContext.ready;
      await this.connection.ensureKernel();
      if (isRunning(cell) || this.connection.guard.isStale) return;
      cell.model.deleteMetadata(SKIPPED_KEY);
      await send(cell as CodeCell);
    } catch (error) {
      console.warn(error); // the cell was run again, or the kernel has ended, which the dock reports
    }
    this.scheduleUpdate();
  }

  private async skip(cell: Cell): Promise<void> {
    await this.wake();
    this.connection.call("skip_card");
    cell.model.setMetadata(SKIPPED_KEY, true);
    this.select(cell);
  }

  private scheduleUpdate(delayMs = 30): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      if (!this.panel.isDisposed) this.update();
    }, delayMs);
  }

  update(): void {
    const { cells, panel } = this;
    const progress = cells.map(readProgress);
    const first = cells.find(({ model }) => isCodeCell(model));
    this.isLesson = !!first && isOriginal(first) && /^from hasim\.lab import .*$/.test(getSource(first));
    panel.toggleClass("hasim-lesson", this.isLesson);
    // Running or selecting a cell of one's own does not leave the open card behind.
    for (const [index, cell] of cells.entries())
      if (this.isLesson && !isOriginal(cell) && isPlainCode(progress[index].kind)) progress[index].state = "new";
    const { activeCell, activeCellIndex } = panel.content;
    const selected = activeCell && isOriginal(activeCell) ? activeCellIndex : 0;
    const reached = Math.max(this.furthest ? cells.indexOf(this.furthest) : 0, selected);
    this.furthest = cells[reached];
    // The text of a lesson describes the results of its cells. That of the playground, for example, does not.
    const describesResults = this.isLesson && !!first && getSource(first).includes("start_lesson(");
    let stop = findStop(progress, this.isLesson ? reached : 0, (index) => describesResults && isOriginal(cells[index]));
    const isPlaying = !!panel.node.querySelector('.hasim-dock:not(.hasim-disconnected) [data-hasim-playing="true"]');
    if (isPlaying) {
      this.scheduleUpdate(ANIMATION_POLL_MS);
      const previous = this.stop ? cells.indexOf(this.stop) : -1;
      if (previous >= reached) stop = previous; // the text would give away the end of the animation
    }
    this.stop = cells[stop];
    cells.forEach((cell, index) => {
      const { kind, state } = progress[index];
      const isExplanation = index === stop + 1 && kind === "text" && progress[stop]?.state === "open";
      cell.toggleClass(
        "hasim-withheld",
        stop >= 0 && (this.isLesson ? index > stop && isOriginal(cell) : isExplanation),
      );
      cell.toggleClass("hasim-shell", /^(%%predict .*\n)?%%(on|write) /.test(getSource(cell)));
      if (this.isLesson && isOriginal(cell)) this.decorate(cell, { kind, state });
    });
    if (this.isLesson && !isPlaying && progress[stop]?.state === "new" && isCardKind(progress[stop].kind))
      this.openIfReached(stop, progress);
    if (first) void this.followExamNumber(first);
  }

  /** Reopen the cards of another exam once the learner has left the number, even without running its cell. */
  private async followExamNumber(first: Cell): Promise<void> {
    const number = readExamNumber(first);
    if (!number || !this.hasUserActed || this.isResuming || this.connection.isCutOff) return;
    if (first.editor?.hasFocus() || this.cells.some(isRunning)) return;
    const outdated = this.cells.filter((cell) => this.examNumbers.get(cell) !== number && showsOtherExam(cell, number));
    if (!outdated.length) return;
    for (const cell of outdated) this.examNumbers.set(cell, number);
    await this.wake();
    await this.open(first);
    await Promise.all(outdated.map((cell) => this.open(cell)));
  }

  /** Open a card once the code above it has run and its place is on the screen. */
  private openIfReached(index: number, progress: CellProgress[]): void {
    const { cells, panel } = this;
    const cell = cells[index];
    const previous = progress
      .slice(0, index)
      .findLastIndex(({ kind }, other) => kind !== "text" && isOriginal(cells[other]));
    cell.toggleClass("hasim-waiting", progress[previous]?.state === "new");
    const isReady =
      !this.isResuming &&
      panel.hasClass("hasim-connected") &&
      this.connection.kernel?.status === "idle" &&
      progress[previous]?.state === "finished";
    if (!isReady || !this.hasUserActed || this.opened.has(cell)) return;
    // The learner has gone back to an earlier cell. Opening this card would replace its cluster and close its question.
    const isInUse = (other: Cell, position: number) =>
      progress[position].kind !== "exercise" && progress[position].state === "open" && isLive(other);
    if (hasCard(cells[previous], "skipped") || cells.slice(0, index).some(isInUse)) return;
    // A step with a warning keeps its terminal until the learner has resolved the warning or chooses to go on.
    if (hasMarkup(cells[previous], 'class="hasim-card-warning"')) return;
    if (!this.isOnScreen(cell)) return;
    this.opened.add(cell);
    this.keepInView(cell, cells[previous]);
    void this.open(cell, { hasim_unrequested: true });
  }

  /** Mark a cell for the style sheet, and give a code cell its buttons. */
  private decorate(cell: Cell, { kind, state }: CellProgress): void {
    const { dataset } = cell.node;
    const shownState = isRunning(cell) ? "running" : state;
    cell.toggleClass("hasim-stop", cell === this.stop);
    cell.toggleClass("hasim-skipped", isSkipped(cell));
    if (dataset.hasimCell === kind && dataset.hasimState === shownState) return;
    Object.assign(dataset, { hasimCell: kind, hasimState: shownState });
    if (kind === "text") return void this.controls.get(cell)?.replaceChildren();
    cell.inputHidden = false; // a notebook could otherwise collapse the code beside a Run button
    const texts = TEXTS[getLanguage(this.panel)];
    const controls = this.controls.get(cell) ?? this.addControls(cell);
    let label = texts.run[kind];
    if (state === "finished" && kind === "setup") label = texts.refresh;
    if (state === "finished" && kind === "question") label = texts.tryQuestion;
    if (state === "finished" && kind === "step") label = texts.tryStep;
    const isResumable = state === "open" && shownState !== "running" && isCardKind(kind);
    const title = kind === "exercise" && cell.model.getMetadata(TITLE_KEY);
    const run = createButton(
      "hasim-run",
      isResumable ? (hasCard(cell, "deferred") ? texts.reset : texts.resume) : String(title || label),
      () => void this.run(cell, kind),
    );
    run.title = "Shift+Enter";
    controls.replaceChildren(run);
    if (kind === "step" || kind === "question")
      controls.append(
        createBox(
          "hasim-continues",
          createText("", state === "new" ? texts.runAbove : texts.continues[kind]),
          createButton("hasim-skip", texts.skip, () => (state === "new" ? this.run(cell, kind) : this.skip(cell))),
        ),
      );
    else if (isPlainCode(kind) && state === "new")
      controls.append(
        createBox(
          "hasim-continues",
          createText("", texts.continues.code),
          createButton("hasim-skip", texts.skip, () => this.select(this.cells[this.cells.indexOf(cell) + 1] ?? cell)),
        ),
      );
  }

  private addControls(cell: Cell): HTMLElement {
    const controls = createBox("hasim-cell-controls");
    // Jupyter would select the cell and scroll it, which can move the button away from the pointer.
    controls.onmousedown = (event) => {
      event.preventDefault();
      event.stopPropagation();
    };
    this.controls.set(cell, controls);
    void cell.ready
      .then(async () => {
        cell.node.append(controls);
        const { createMagicLabels } = await import("./magic_labels"); // Voila does not provide CodeMirror
        if (!cell.isDisposed) cell.editor?.injectExtension(createMagicLabels(TEXTS[getLanguage(this.panel)].magics));
      })
      .catch(console.warn);
    return controls;
  }
}
