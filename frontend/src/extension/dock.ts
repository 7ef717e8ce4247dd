// Shows the Boards of a notebook's kernel beside its text. `hasim.lab.dock` sends the list of Boards.

import type { NotebookPanel } from "@jupyterlab/notebook";
import { Widget } from "@lumino/widgets";
import { createButton, createElement, createNotice } from "../dom";
import type { DockedBoard, DockState } from "../generated/messages";
import { isMissingModelError } from "../private_api";
import { chooseLanguage, TEXTS } from "../texts";
import { linkCardsToDock } from "./board_focus";
import { BoardFrame } from "./board_frame";
import { findBoardInView } from "./board_in_view";
import { CellQueue } from "./cell_queue";
import type { Connection } from "./connection";
import type { DockPanel } from "./dock_panel";
import { readProgress } from "./lesson_flow";
import { createCloseSignal, getLanguage } from "./notebooks";
import { listPlaceholders } from "./placeholder";
import type { Resumer } from "./resume";

const DOCK_TARGET = "hasim.dock";
const SCROLL_REST_MS = 150;
const READ_FRACTION = 0.25; // a cell that ends in this upper part of the viewport has been read

export class Dock {
  private state: DockState = { boards: [], front: "", large: false, wide: false, cells: {}, has_boards: false };
  /** Whether the kernel that had the Boards has ended. Their last view stays on the screen. */
  private hasEnded = false;
  private hasState = false;
  /** The Board that belonged to the text when the notebook last scrolled. */
  private boardInView = "";
  private lastScrollTop = 0;
  private scrollTimer: ReturnType<typeof setTimeout> | undefined;
  private readonly queue: CellQueue;
  private readonly frames = new Map<string, BoardFrame>();
  private readonly bar = createElement("div", "hasim-dock-bar");

  constructor(
    private readonly panel: NotebookPanel,
    private readonly area: DockPanel,
    private readonly connection: Connection,
    private readonly resumer: Resumer,
  ) {
    area.sidebar.addWidget(new Widget({ node: this.bar }));
    area.sidebar.node.addEventListener("keydown", (event) => this.leaveTerminal(event), { capture: true });
    linkCardsToDock(panel, area.sidebar.node);
    connection.subscribe(DOCK_TARGET, (state: DockState) => this.receive(state));
    connection.statusChanged.connect(() => this.render());
    resumer.statusChanged.connect(() => this.render());
    connection.kernelEnded.connect(() => {
      this.hasEnded = true;
      this.render();
    });
    this.queue = new CellQueue(panel, connection, () => {
      this.boardInView = "";
      this.scheduleFollow();
    });
    panel.content.outerNode.addEventListener("scroll", () => this.scheduleFollow(), { passive: true });
    // A model that has missed one of its children ignores all later updates.
    const onRejection = ({ reason }: PromiseRejectionEvent) => {
      if (panel.isVisible && isMissingModelError(reason)) this.frames.get(this.state.front)?.setStatus("failed");
    };
    window.addEventListener("unhandledrejection", onRejection, { signal: createCloseSignal(panel) });
  }

  private scheduleFollow(): void {
    this.lastScrollTop = this.panel.content.outerNode.scrollTop;
    clearTimeout(this.scrollTimer);
    this.scrollTimer = setTimeout(() => {
      this.scrollTimer = undefined;
      this.followText();
    }, SCROLL_REST_MS);
  }

  /** Show the Board of the text in view. A tab that the learner has chosen stays until the text is about another one. */
  private followText(): void {
    const { panel, state } = this;
    if (panel.isDisposed || this.hasEnded || !this.queue.isEmpty || state.large || state.boards.length < 2) return;
    if (this.resumer.status === "loading") return; // the text moves while its cards come back
    const key = this.locateBoard();
    if (key !== this.boardInView && key !== state.front) this.connection.call("follow_text", key);
    this.boardInView = key;
  }

  private locateBoard(): string {
    const notebook = this.panel.content;
    const viewport = notebook.outerNode.getBoundingClientRect();
    const cells = notebook.widgets.map((cell) => {
      const { top, bottom } = cell.node.getBoundingClientRect();
      const board = this.state.cells[cell.model.id];
      const isExercise = readProgress(cell).kind === "exercise";
      // The card of an exercise that has just opened may have no height yet.
      const isOpen = isExercise && board === this.state.front && top >= viewport.top;
      const end = isOpen ? viewport.bottom : Math.min(bottom, viewport.bottom);
      return {
        board,
        visibleHeight: end - Math.max(top, viewport.top + READ_FRACTION * viewport.height),
        isExercise,
        hasHeading: cell.model.type === "markdown" && /^#+ /m.test(cell.model.sharedModel.getSource()),
      };
    });
    return findBoardInView(cells, this.state.front);
  }

  private receive(state: DockState): void {
    const isReload = !this.hasState;
    this.hasState = true;
    this.hasEnded = !state.has_boards;
    if (!this.hasEnded) this.state = state;
    // The scroll event comes a frame late. Until then, the old Board must not count as chosen for the new text.
    const isScrolling = this.scrollTimer || this.panel.content.outerNode.scrollTop !== this.lastScrollTop;
    const isAtRest = this.queue.isEmpty && !isScrolling;
    this.boardInView = isAtRest && state.boards.length > 1 ? this.locateBoard() : "";
    for (const [key, frame] of this.frames) {
      if (this.state.boards.some((board) => board.key === key)) continue;
      frame.widget.dispose();
      this.frames.delete(key);
    }
    // A task's Board holds the terminal of its card even behind another tab.
    const shown = state.boards.filter(({ key, is_task: isTask }) => key === state.front || isTask);
    const rendered = shown.filter(({ key }) => !this.frames.has(key)).map((board) => this.addFrame(board));
    // ipywidgets drops the updates that arrive while it is restoring the models.
    if (isReload && rendered.length) void Promise.all(rendered).then(() => this.connection.call("resend_widgets"));
    this.render();
  }

  private addFrame({ key, model }: DockedBoard): Promise<void> {
    const frame = new BoardFrame(this.panel.content, () => this.render());
    this.frames.set(key, frame);
    this.area.sidebar.addWidget(frame.widget);
    return frame.render(model);
  }

  private render(): void {
    const { state, area, panel } = this;
    if (panel.isDisposed) return;
    const isOffline = this.connection.isCutOff;
    panel.toggleClass("hasim-offline", isOffline);
    const front = state.boards.find(({ key }) => key === state.front);
    const origin = front ?? (this.hasEnded ? listPlaceholders(panel.context.model)[0] : undefined);
    if (!origin) return void area.conceal();
    const isLive = !this.hasEnded && !isOffline;
    area.sidebar.node.lang = chooseLanguage(origin.lang, getLanguage(panel));
    area.sidebar.toggleClass("hasim-disconnected", !isLive);
    panel.toggleClass("hasim-connected", !this.hasEnded);
    for (const [key, { widget }] of this.frames) {
      widget.setHidden(key !== state.front);
      widget.node.inert = !isLive;
    }
    const items = isOffline ? [] : this.createBarItems(); // backup_offline.ts reports why
    // Replacing a button while it is pressed would lose the click.
    if (items.map((item) => item.outerHTML).join("") !== this.bar.innerHTML) this.bar.replaceChildren(...items);
    area.reveal(state.wide);
    area.setFullscreen(isLive && state.large);
  }

  /** Return a notice if the Board cannot be used, and otherwise a tab for each Board, unless the only one is no task's. */
  private createBarItems(): HTMLElement[] {
    const texts = TEXTS[chooseLanguage(this.area.sidebar.node.lang)];
    const { boards, front } = this.state;
    const status = this.frames.get(front)?.status ?? "loading";
    if (this.hasEnded) {
      const { resumer } = this;
      if (resumer.status !== "manual") return [createNotice(texts[resumer.status])];
      const button = createButton("hasim-show-cell", texts.showCell, () => resumer.showBoardCell());
      return [createNotice(texts.stopped, button)];
    }
    if (status === "loading") return [createNotice(texts.loading)];
    if (status !== "ready") {
      const reload = () => void this.panel.context.save().then(() => location.reload());
      return [createNotice(texts[status], createButton("hasim-reload", texts.reload, reload))];
    }
    const hasTabs = boards.length > 1 || boards.some((board) => board.is_task);
    return (hasTabs ? boards : []).map(({ key, title }) => {
      const tab = createButton("", title, () => this.connection.call("choose_board", key));
      tab.value = key;
      tab.setAttribute("aria-pressed", String(key === front));
      return tab;
    });
  }

  /** Shift+Enter returns the focus from a terminal to the notebook, so that the learner can continue running cells. */
  private leaveTerminal(event: KeyboardEvent): void {
    const isInTerminal = event.target instanceof Element && event.target.matches(".hasim-terminal-input");
    if (event.key !== "Enter" || !event.shiftKey || this.area.isFullscreen || !isInTerminal) return;
    event.preventDefault();
    event.stopPropagation();
    this.panel.content.activate();
  }
}
