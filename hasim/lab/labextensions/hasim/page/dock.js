// Docks the Boards of a notebook's kernel beside its text. `hasim.lab.dock` sends the list of Boards over a comm, to which
// the page reconnects after a reload. A Board is an ordinary widget, which the notebook's own renderer shows.

const COMM_TARGET = "hasim.dock";
const PLACEHOLDER_MIME = "application/vnd.hasim.placeholder+json";
const WIDGET_MIME = "application/vnd.jupyter.widget-view+json";
const ENDED_STATUSES = new Set(["restarting", "autorestarting", "terminating", "dead"]);
const MIN_SIDE_BY_SIDE_WIDTH_PX = 900; // in a narrower notebook, the dock is above the text
const MIN_FILE_BROWSER_WIDTH_PX = 1200; // in a narrower notebook, the file browser is collapsed
const TERMINAL_SHARE = 0.55; // of the notebook's height
const MIN_TERMINAL_HEIGHT_PX = 340; // 20 lines and the tabs of the nodes
const RETRY_DELAY_MS = 500;

const getStatus = (renderer) => (renderer.widgets.length ? "" : renderer.node.textContent); // ipywidgets reports it only as text
const isLoading = (renderer) => getStatus(renderer).startsWith("Loading widget");
const isModelMissing = (renderer) => getStatus(renderer).endsWith("model not found");
const createElement = (tag, className, textContent = "") => Object.assign(document.createElement(tag), { className, textContent });

const formatResumeCode = (enabled) => `from hasim.lab.dock import DOCK\nDOCK.resuming = ${enabled ? "True" : "False"}\ndel DOCK`;
const MESSAGES = {
  en: { notice: "The simulation ended because the kernel stopped.", restore: "Restore the session" },
  ja: { notice: "カーネルが停止したため、シミュレーションが終了しました。", restore: "セッションを復元" },
};
// Runs when a kernel starts, so that a lesson can continue from any cell and modules load while the learner reads.
const PRELOAD_CODE = `
try:
    from hasim.lab import load_ipython_extension as _hasim_register
    _hasim_register(None)
    del _hasim_register
except ImportError:
    pass`;

/** Return the orientation of the split panel, the dock's index in it, and the default sizes of its children in percent. */
export function computeDockLayout(notebookWidth) {
  return notebookWidth < MIN_SIDE_BY_SIDE_WIDTH_PX
    ? { orientation: "vertical", dockIndex: 0, sizes: [45, 55] }
    : { orientation: "horizontal", dockIndex: 1, sizes: [50, 50] };
}

export default ({ Widget, Panel, SplitPanel, BoxPanel, BoxLayout }) => {
  function setSizes(split, sizes) {
    split.processMessage(Widget.Msg.FitRequest); // until then, a child that was just shown counts as hidden
    split.setRelativeSizes(sizes);
  }

  /** The text that replaces a docked Board in the output of its cell. */
  class Placeholder extends Widget {
    constructor() { super(); this.addClass("hasim-dock-placeholder"); }
    renderModel(model) {
      this.node.textContent = model.data[PLACEHOLDER_MIME].text;
      return Promise.resolve();
    }
  }

  class Dock {
    constructor(panel, app) {
      this.panel = panel;
      this.app = app;
      this.boards = new Map(); // key -> {title, model, lang, view}
      this.front = "";
      this.comm = null;
      this.isFullscreen = false;
      this.runningCells = new Set(); // ids of unanswered execute requests
      this.lastRun = []; // ids of the cells that were last run together, followed by null after a key or a click
      for (const type of ["keydown", "pointerdown"]) panel.node.addEventListener(type, () => this.lastRun.push(null), { capture: true });
      this.lang = document.documentElement.lang.startsWith("ja") ? "ja" : "en";
      this.layout = computeDockLayout(Infinity); // the panel has no width yet
      this.split = new SplitPanel({ spacing: 5 });
      this.sidebar = new Panel();
      this.sidebar.addClass("hasim-dock");
      this.sidebar.node.addEventListener("keydown", (event) => this.leaveTerminal(event), { capture: true });
      this.bar = new Widget({ node: createElement("div", "hasim-dock-bar") });
      this.sidebar.addWidget(this.bar);
      this.sidebar.hide();
      panel.layout.insertWidget(panel.layout.widgets.indexOf(panel.content), this.split);
      BoxLayout.setStretch(this.split, 1);
      this.hasUserSize = false; // whether the user has dragged the splitter
      this.split.handleMoved.connect(() => { this.hasUserSize = true; });
      this.split.addClass("hasim-dock-split");
      this.notebook = new BoxPanel({ spacing: 0 });
      this.notebook.addWidget(panel.content);
      BoxLayout.setStretch(panel.content, 1);
      // The terminal remains part of its Board. The drawer only reserves the space, over which board.css positions it.
      this.drawer = new Widget();
      this.drawer.hide();
      this.column = new SplitPanel({ orientation: "vertical", spacing: 5 });
      for (const widget of [this.notebook, this.drawer]) this.column.addWidget(widget);
      this.split.addWidget(this.column);
      this.split.addWidget(this.sidebar);
      this.resizeObserver = new ResizeObserver((entries) => {
        if (entries.some(({ target }) => target === panel.node)) this.updateOrientation();
        const { offsetWidth: width, offsetHeight: height } = this.drawer.node;
        if (height) for (const [name, size] of Object.entries({ width, height })) this.sidebar.node.style.setProperty(`--hasim-drawer-${name}`, `${size}px`);
      });
      for (const { node } of [panel, this.drawer]) this.resizeObserver.observe(node);
      panel.disposed.connect(() => { this.resizeObserver.disconnect(); this.setFullscreen(false); });
      panel.content.rendermime.addFactory(
        { safe: true, mimeTypes: [PLACEHOLDER_MIME], defaultRank: -100, createRenderer: () => new Placeholder() }, -100);
    }

    /** Place the Boards beside the text, or above it if the notebook is narrow. */
    updateOrientation() {
      this.layout = computeDockLayout(this.panel.node.clientWidth);
      const { orientation, dockIndex, sizes } = this.layout;
      this.sidebar.toggleClass("hasim-dock-top", orientation === "vertical");
      if (this.split.orientation !== orientation) {
        this.split.orientation = orientation;
        this.split.insertWidget(dockIndex, this.sidebar);
        this.hasUserSize = false;
      }
      if (!this.hasUserSize) setSizes(this.split, sizes);
      this.updateDrawer();
    }

    /** Show the front Board's terminal under the notebook if it is open. In other layouts, it is one of the Board's tabs. */
    updateDrawer() {
      const isOpen = !!this.boards.get(this.front)?.terminal && this.layout.orientation === "horizontal" && !this.isFullscreen && !this.isDisconnected;
      const height = this.panel.node.clientHeight;
      if (isOpen !== this.drawer.isHidden || !height) return;
      if (!isOpen && document.activeElement?.closest(".hasim-terminal-close")) this.panel.content.activate();
      const task = isOpen && this.findVisibleTask();
      this.drawer.setHidden(!isOpen);
      this.sidebar.toggleClass("hasim-drawer-open", isOpen);
      const share = Math.min(0.75, Math.max(TERMINAL_SHARE, MIN_TERMINAL_HEIGHT_PX / height));
      if (isOpen) setSizes(this.column, [1 - share, share]);
      if (task) requestAnimationFrame(() => requestAnimationFrame(() => task.scrollIntoView({ block: "nearest" })));
    }

    /** Return the output of the last step or exercise on the screen, which the terminal should not cover. */
    findVisibleTask() {
      const { node } = this.panel.content, view = node.getBoundingClientRect();
      return [...node.querySelectorAll(".hasim-step, .hasim-exercise")].map((task) => task.closest(".jp-Cell-outputArea")).findLast((output) => {
        const box = output?.getBoundingClientRect();
        return box?.height && box.bottom > view.top && box.top < view.bottom;
      });
    }

    /** Enter or leave fullscreen mode, in which the notebook receives no keys or clicks. */
    setFullscreen(enabled) {
      const notebook = this.app.shell.node;
      if (enabled === this.isFullscreen || (enabled && !this.panel.isVisible)) return;
      this.isFullscreen = enabled;
      notebook.inert = enabled;
      this.sidebar.toggleClass("hasim-fullscreen", enabled);
      this.sidebar.parent = null;
      if (enabled) return void Widget.attach(this.sidebar, document.body);
      if (this.split.isDisposed) return this.sidebar.dispose();
      this.split.insertWidget(this.layout.dockIndex, this.sidebar);
      setSizes(this.split, this.layout.sizes);
    }

    update({ boards, front, large, focus }) {
      this.sidebar.removeClass("hasim-disconnected");
      this.panel.toggleClass("hasim-connected", boards.length > 0);
      const keys = new Set(boards.map((board) => board.key));
      for (const [key, board] of this.boards) if (!keys.has(key)) { board.view?.dispose(); this.boards.delete(key); }
      for (const board of boards) this.boards.set(board.key, { ...this.boards.get(board.key), ...board });
      this.show(front);
      this.setFullscreen(large);
      this.updateDrawer();
      if (focus) this.focusTerminal(this.boards.get(focus), this.lastRun);
    }

    /** Shift+Enter returns the focus from a terminal to the notebook, so that the learner can continue running cells. */
    leaveTerminal(event) {
      if (event.key !== "Enter" || !event.shiftKey || this.isFullscreen || !event.target.matches(".hasim-terminal-input")) return;
      event.preventDefault();
      event.stopPropagation();
      this.panel.content.activate();
    }

    /** Record the cells that are run together, as by Run All. */
    trackExecution({ header, parent_header: parent, metadata }) {
      if (header.msg_type === "execute_reply") this.runningCells.delete(parent.msg_id);
      if (header.msg_type !== "execute_request" || !metadata?.cellId) return;
      if (!this.runningCells.size) this.lastRun = [];
      this.runningCells.add(header.msg_id);
      this.lastRun.push(metadata.cellId);
    }

    /** Focus a Board's terminal once it is rendered, if its cell was run alone and the user has done nothing since. */
    focusTerminal(board, run) {
      if (run !== this.lastRun || run.length !== 1 || run[0] !== (board?.cell || run[0]) || !board?.view?.isVisible) return;
      const input = [...board.view.node.querySelectorAll(".hasim-page-terminal textarea")].find((field) => field.offsetParent);
      if (!input) return void requestAnimationFrame(() => this.focusTerminal(board, run));
      input.focus({ preventScroll: true });
      const notebook = this.panel.content, index = notebook.widgets.findIndex((cell) => cell.model.id === run[0]);
      if (index >= 0) notebook.scrollToItem(index, "start").catch(() => {}); // keep the task above the terminal
    }

    show(key) {
      const board = this.boards.get(key);
      if (!board) return;
      this.front = key;
      this.lang = board.lang;
      if (!board.view) {
        board.view = this.panel.content.rendermime.createRenderer(WIDGET_MIME);
        this.sidebar.addWidget(board.view);
        void this.renderBoard(board);
      }
      for (const [other, { view }] of this.boards) view?.setHidden(other !== key);
      this.updateTabs();
      this.reveal();
    }

    /** Render a Board. After a slow reload, ipywidgets may stop waiting for the models just before they arrive, so retry. */
    async renderBoard({ view, model }) {
      const data = { [WIDGET_MIME]: { version_major: 2, version_minor: 0, model_id: model } };
      const render = () => view.renderModel({ data, metadata: {}, trusted: true, setData() {} });
      await render();
      do {
        await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
        if (view.isDisposed || this.isDisconnected) return;
        if (isModelMissing(view)) await render();
      } while (!view.widgets.length || this.listWidgetOutputs().some(({ renderer }) => isLoading(renderer)));
      // All models have arrived with the Board's, so one more attempt is enough.
      for (const { renderer, output } of this.listWidgetOutputs()) if (isModelMissing(renderer)) void renderer.renderModel(output);
    }

    /** Return the renderer and the output model of each widget in the notebook's cells. */
    listWidgetOutputs() {
      return (this.panel.content.widgets ?? [])
        .flatMap(({ outputArea: area }) => (area?.widgets ?? []).map((item, index) => ({ renderer: item.widgets?.at(-1), output: area.model.get(index) })))
        .filter(({ renderer }) => renderer?.mimeType === WIDGET_MIME && !renderer.isHidden);
    }

    reveal() {
      if (!this.sidebar.isHidden) return;
      this.panel.addClass("hasim-docked");
      if (this.panel.isVisible && this.panel.node.clientWidth < MIN_FILE_BROWSER_WIDTH_PX) this.app.shell.collapseLeft?.();
      this.notebook.insertWidget(0, this.panel.toolbar); // the Board gets the full height
      this.sidebar.show();
      this.updateOrientation();
    }

    /** Show a tab for each Board, if there are several. */
    updateTabs() {
      const tabs = this.boards.size < 2 ? [] : [...this.boards].map(([key, { title }]) => {
        const tab = createElement("button", "", title);
        tab.type = "button";
        tab.setAttribute("aria-pressed", key === this.front);
        tab.onclick = () => { this.show(key); this.comm.send({ chosen: key }); }; // cells then use this Board
        return tab;
      });
      this.bar.node.replaceChildren(...tabs);
    }

    /** Gray out the last view after the kernel has ended, and offer to restore the cluster. */
    showDisconnected() {
      if (this.boards.size) this.runningCells.clear();
      const placeholders = this.findPlaceholders();
      if (!this.boards.size && !placeholders.length) return;
      this.isDisconnected = true;
      this.setFullscreen(false);
      this.updateDrawer();
      this.panel.removeClass("hasim-connected");
      this.lang = placeholders[0]?.lang || this.lang;
      const messages = MESSAGES[this.lang] || MESSAGES.en, button = createElement("button", "hasim-restore", messages.restore);
      button.type = "button";
      button.onclick = () => void this.restore();
      const notice = createElement("div", "hasim-disconnected-notice", `${messages.notice} `);
      notice.setAttribute("role", "status");
      notice.append(button);
      this.bar.node.replaceChildren(notice);
      this.sidebar.addClass("hasim-disconnected");
      this.reveal();
    }

    /** Return the data of all placeholders, with their cell ids, which not every front end sends to the kernel. */
    findPlaceholders() {
      const cells = this.panel.content.model?.cells, placeholders = [];
      for (let index = 0; index < (cells?.length ?? 0); index++) {
        const outputs = cells.get(index).type === "code" ? cells.get(index).outputs : [];
        for (let k = 0; k < outputs.length; k++) {
          const placeholder = outputs.get(k).data?.[PLACEHOLDER_MIME];
          if (placeholder) placeholders.push({ ...placeholder, cell: placeholder.cell || cells.get(index).id });
        }
      }
      return placeholders;
    }

    /** Rerun the cells that created the first and the front Board, which then resume their saved sessions. */
    async restore() {
      const origins = [...this.boards.values(), ...this.findPlaceholders()].filter((board) => board.cell);
      const front = origins.find((board) => board.key === this.front) || origins.at(-1);
      const notebook = this.panel.content, activeIndex = notebook.activeCellIndex;
      const cellIds = notebook.widgets.map((cell) => cell.model.id);
      const cells = origins.map((board) => cellIds.indexOf(board.cell)).filter((index) => index >= 0);
      if (!cells.length) return void this.app.commands.execute("notebook:run-all-above");
      const setResuming = (enabled) => this.panel.sessionContext.session?.kernel?.requestExecute(
        { code: formatResumeCode(enabled), silent: true, store_history: false });
      setResuming(true);
      for (const index of new Set([Math.min(...cells), cellIds.indexOf(front.cell)])) {
        if (index < 0) continue;
        notebook.activeCellIndex = index;
        await this.app.commands.execute("notebook:run-cell");
      }
      setResuming(false);
      notebook.activeCellIndex = activeIndex;
      await notebook.scrollToItem(activeIndex, "smart").catch(() => {}); // rejected if another scroll replaces it
    }

    clear() {
      for (const { view } of this.boards.values()) view?.dispose();
      this.boards.clear();
    }
  }

  /** Listen for the comm that the kernel opens with its first Board, or reconnect to it after a reload. */
  function connectNotebook(app, panel, context) {
    const { sessionContext } = context, dock = new Dock(panel, app);
    let currentKernel;
    const preload = (kernel) => {
      const cells = panel.content.model?.cells, sources = [];
      for (let index = 0; index < (cells?.length ?? 0); index++) sources.push(cells.get(index).sharedModel.getSource());
      if (sources.some((source) => /hasim|^%%(on|write) /.test(source)))
        kernel.requestExecute({ code: PRELOAD_CODE, silent: true, store_history: false });
    };
    const onMessage = (data) => {
      if (dock.isDisconnected) { dock.clear(); dock.isDisconnected = false; }
      dock.update(data);
    };
    const listen = (comm) => { comm.onMsg = ({ content }) => onMessage(content.data); dock.comm = comm; return comm; };
    const connectKernel = async (kernel) => {
      if (!kernel) return dock.showDisconnected();
      if (kernel === currentKernel) return;
      currentKernel = kernel;
      kernel.anyMessage.connect((_, { msg }) => dock.trackExecution(msg));
      let sessionId; // changes whenever the kernel restarts
      kernel.iopubMessage.connect((_, { header }) => {
        if (sessionId && sessionId !== header.session) dock.showDisconnected();
        sessionId = header.session;
      });
      kernel.registerCommTarget(COMM_TARGET, (comm, { content }) => { listen(comm); onMessage(content.data); });
      await context.ready;
      preload(kernel);
      const { content } = await kernel.requestCommInfo({ target_name: COMM_TARGET });
      const commIds = Object.keys(content.comms ?? {});
      for (const id of commIds) if (!kernel.hasComm(id)) listen(kernel.createComm(COMM_TARGET, id)).send({});
      if (!commIds.length && !dock.boards.size) dock.showDisconnected();
    };
    const tryConnect = (kernel) => void connectKernel(kernel).catch(() => {}); // the kernel may end before it answers
    sessionContext.kernelChanged.connect((_, { newValue }) => tryConnect(newValue));
    sessionContext.statusChanged.connect((_, status) => {
      if (!ENDED_STATUSES.has(status)) return;
      dock.showDisconnected();
      const kernel = sessionContext.session?.kernel;
      if (status.endsWith("restarting") && kernel) setTimeout(preload, 0, kernel); // before the learner's next cell
    });
    if (sessionContext.session?.kernel) tryConnect(sessionContext.session.kernel);
  }

  const style = createElement("style", "", STYLE);
  return {
    id: "hasim:dock",
    autoStart: true,
    activate(app) {
      document.head.append(style);
      // Voila loads extensions too, but has no document registry: there, a Board stays in the output of its cell.
      app.docRegistry?.addWidgetExtension("Notebook", { createNew: (panel, context) => connectNotebook(app, panel, context) });
    },
  };
};

const STYLE = `
.hasim-dock { display: flex; flex-direction: column; overflow: hidden; background: var(--jp-layout-color1); border-left: 1px solid var(--jp-border-color2); }
.hasim-dock-split { contain: strict; }
.hasim-dock.hasim-drawer-open { contain: size style !important; } /* lets the terminal extend beyond the dock */
.hasim-dock > :not(.hasim-dock-bar) { flex: 1 1 0; min-height: 0; }
.hasim-dock .hasim-controls.widget-vbox { height: 100%; border: 0; }
.hasim-dock-bar:empty { display: none; }
.hasim-dock-bar { flex: none; display: flex; gap: 6px; flex-wrap: wrap; padding: 4px 10px 0; }
.hasim-dock-bar button { font: inherit; color: var(--jp-ui-font-color1); background: var(--jp-layout-color2);
  border: 1px solid var(--jp-border-color1); border-radius: 6px; padding: 2px 10px; cursor: pointer; }
.hasim-dock-bar button[aria-pressed="true"] { background: var(--jp-layout-color1); border-width: 2px; font-weight: 700; }
.hasim-dock-bar .hasim-restore { font-weight: 700; }
.hasim-fullscreen { position: fixed; inset: 0; z-index: 9000; border: 0; }
.hasim-fullscreen .hasim-dock-bar { display: none; }
.hasim-disconnected-notice { padding: 8px 0; font-size: 15px; color: var(--jp-ui-font-color1); }
.hasim-disconnected > :not(.hasim-dock-bar) { filter: grayscale(1); opacity: .45; pointer-events: none; }
.hasim-disconnected .jupyter-widgets-disconnected::before { display: none !important; }
.hasim-dock-top { border-left: 0; border-bottom: 1px solid var(--jp-border-color2); }
.hasim-docked .jp-OutputArea .hasim-controls { display: none; }
/* A cell keeps its figure for export, but does not repeat what the Board shows. */
@media screen { .hasim-connected .hasim-result[data-hasim-on-board] > img { display: none; } }
/* A stored figure is light. Invert its brightness in the dark theme, but keep its hues. */
@media screen { [data-jp-theme-light="false"] .hasim-result > img { filter: invert(.93) hue-rotate(180deg); } }
.hasim-dock-placeholder { padding: 4px 0; color: var(--jp-ui-font-color2); font-size: var(--jp-ui-font-size1); }`;
