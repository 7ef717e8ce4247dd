// Docks the Boards of a notebook's kernel beside its text. `hasim.lab.dock` sends the list of Boards over a comm, to which
// the page reconnects after a reload. A Board is an ordinary widget, which the notebook's own renderer shows.

const TARGET = "hasim.stage";
const SEAT = "application/vnd.hasim.seat+json";
const WIDGET = "application/vnd.jupyter.widget-view+json";
const GONE = new Set(["restarting", "autorestarting", "terminating", "dead"]);
const NARROW = 900; // px; in a narrower notebook the cluster is above the text
const ROOMY = 1200; // px; in a narrower one, the list of files gives its room to the cluster

const make = (tag, name, text = "") => Object.assign(document.createElement(tag), { className: name, textContent: text });

const resuming = (wanted) => `from hasim.lab.dock import DOCK\nDOCK.resuming = ${wanted ? "True" : "False"}\ndel DOCK`;
const WORDS = {
  en: { gone: "The cluster ended with its kernel.", back: "Bring it back" },
  ja: { gone: "クラスタはカーネルとともに終了しました。", back: "続きから再開する" },
};
// Run when a kernel starts: `%%on` works before the first cell, and modules load while the learner reads.
const PREPARE = `
try:
    from hasim.lab.magics.shell import register_magics as _hasim_register
    _hasim_register()
    del _hasim_register
except ImportError:
    pass`;

export default ({ Widget, Panel, SplitPanel, BoxLayout }) => {
  /** The output of the cell that made a Board: a note that the Board is beside the text. */
  class Seat extends Widget {
    constructor() { super(); this.addClass("hasim-seat"); }
    renderModel(model) {
      this.node.textContent = model.data[SEAT].beside;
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
      this.filling = false;
      this.lang = document.documentElement.lang.startsWith("ja") ? "ja" : "en";
      this.split = new SplitPanel({ spacing: 5 });
      this.side = new Panel();
      this.side.addClass("hasim-dock");
      this.bar = new Widget({ node: make("div", "hasim-dock-bar") });
      this.side.addWidget(this.bar);
      this.side.hide();
      panel.layout.insertWidget(panel.layout.widgets.indexOf(panel.content), this.split);
      BoxLayout.setStretch(this.split, 1);
      this.moved = false; // whether the learner has moved the line between the text and the Boards
      this.split.handleMoved.connect(() => { this.moved = true; });
      this.split.addWidget(panel.content);
      this.split.addWidget(this.side);
      this.width = new ResizeObserver(() => this.turn());
      this.width.observe(panel.node);
      panel.disposed.connect(() => { this.width.disconnect(); this.fill(false); });
      panel.content.rendermime.addFactory(
        { safe: true, mimeTypes: [SEAT], defaultRank: -100, createRenderer: () => new Seat() }, -100);
    }

    /** Place the Boards beside the text, or above it if the notebook is narrow. */
    turn() {
      const narrow = this.panel.node.clientWidth < NARROW;
      this.side.toggleClass("hasim-above", narrow);
      const wanted = narrow ? "vertical" : "horizontal";
      if (this.split.orientation !== wanted) {
        this.split.orientation = wanted;
        this.split.insertWidget(narrow ? 0 : 1, this.side);
        this.moved = false;
      }
      if (!this.moved) this.size();
    }

    size() {
      const narrow = this.split.orientation === "vertical";
      this.split.setRelativeSizes(narrow ? [45, 55] : [54, 46]);
    }

    /** Let the Board fill the window, or undo that; meanwhile no key or click reaches the notebook below it. */
    fill(wanted) {
      const notebook = this.app.shell.node;
      if (wanted === this.filling || (wanted && !this.panel.isVisible)) return;
      this.filling = wanted;
      notebook.inert = wanted;
      this.side.toggleClass("hasim-whole", wanted);
      this.side.parent = null;
      if (wanted) return void Widget.attach(this.side, document.body);
      if (this.split.isDisposed) return this.side.dispose();
      this.split.insertWidget(this.split.orientation === "vertical" ? 0 : 1, this.side);
      this.size();
    }

    tell({ boards, front, large }) {
      this.side.removeClass("hasim-gone");
      const known = new Set(boards.map((each) => each.key));
      for (const [key, one] of this.boards) if (!known.has(key)) { one.view?.dispose(); this.boards.delete(key); }
      for (const each of boards) this.boards.set(each.key, { ...this.boards.get(each.key), ...each });
      this.show(front);
      this.fill(large);
    }

    show(key) {
      const one = this.boards.get(key);
      if (!one) return;
      this.front = key;
      this.lang = one.lang;
      if (!one.view) {
        one.view = this.panel.content.rendermime.createRenderer(WIDGET);
        this.side.addWidget(one.view);
        const data = { [WIDGET]: { version_major: 2, version_minor: 0, model_id: one.model } };
        void one.view.renderModel({ data, metadata: {}, trusted: true, setData() {} });
      }
      for (const [other, { view }] of this.boards) view?.setHidden(other !== key);
      this.list();
      this.reveal();
    }

    reveal() {
      if (!this.side.isHidden) return;
      this.panel.addClass("hasim-docked");
      if (this.panel.isVisible && this.panel.node.clientWidth < ROOMY) this.app.shell.collapseLeft?.();
      this.side.show();
      this.turn();
    }

    /** Show a tab for each Board, if there are several. */
    list() {
      const tabs = this.boards.size < 2 ? [] : [...this.boards].map(([key, { title }]) => {
        const tab = make("button", "", title);
        tab.type = "button";
        tab.setAttribute("aria-pressed", key === this.front);
        tab.onclick = () => { this.show(key); this.comm.send({ chosen: key }); }; // cells then work on this Board
        return tab;
      });
      this.bar.node.replaceChildren(...tabs);
    }

    /** The kernel has ended: keep the last picture, greyed out, with a button that restores the cluster. */
    gone() {
      const seats = this.seats();
      if (!this.boards.size && !seats.length) return;
      this.ended = true;
      this.fill(false);
      this.lang = seats[0]?.lang || this.lang;
      const words = WORDS[this.lang] || WORDS.en, back = make("button", "hasim-back", words.back);
      back.type = "button";
      back.onclick = () => void this.revive();
      const line = make("div", "hasim-gone-line", `${words.gone} `);
      line.setAttribute("role", "status");
      line.append(back);
      this.bar.node.replaceChildren(line);
      this.side.addClass("hasim-gone");
      this.reveal();
    }

    /** The data of all cell outputs that stand for a Board: which Board, and the cell that made it, which not every
     *  front end tells the kernel. */
    seats() {
      const cells = this.panel.content.model?.cells, found = [];
      for (let index = 0; index < (cells?.length ?? 0); index++) {
        const outputs = cells.get(index).type === "code" ? cells.get(index).outputs : [];
        for (let k = 0; k < outputs.length; k++) {
          const seat = outputs.get(k).data?.[SEAT];
          if (seat) found.push({ ...seat, cell: seat.cell || cells.get(index).id });
        }
      }
      return found;
    }

    /** Run the cells that made the first Board and the one in front again; the Boards resume their saved sessions. */
    async revive() {
      const known = [...this.boards.values(), ...this.seats()].filter((each) => each.cell);
      const front = known.find((each) => each.key === this.front) || known.at(-1);
      const notebook = this.panel.content, here = notebook.activeCellIndex;
      const places = notebook.widgets.map((each) => each.model.id);
      const cells = known.map((each) => places.indexOf(each.cell)).filter((index) => index >= 0);
      if (!cells.length) return void this.app.commands.execute("notebook:run-all-above");
      const tell = (wanted) => this.panel.sessionContext.session?.kernel?.requestExecute(
        { code: resuming(wanted), silent: true, store_history: false });
      tell(true);
      for (const index of new Set([Math.min(...cells), places.indexOf(front.cell)])) {
        if (index < 0) continue;
        notebook.activeCellIndex = index;
        await this.app.commands.execute("notebook:run-cell");
      }
      tell(false);
      notebook.activeCellIndex = here;
    }

    forget() {
      for (const { view } of this.boards.values()) view?.dispose();
      this.boards.clear();
    }
  }

  /** Follow the notebook's kernel, which opens a comm with its first Board; after a reload, reconnect to that comm. */
  function follow(app, panel, context) {
    const { sessionContext } = context, dock = new Dock(panel, app);
    let met;
    const prepare = (kernel) => {
      const cells = panel.content.model?.cells, sources = [];
      for (let index = 0; index < (cells?.length ?? 0); index++) sources.push(cells.get(index).sharedModel.getSource());
      if (sources.some((each) => /hasim|^%%(on|write) /.test(each)))
        kernel.requestExecute({ code: PREPARE, silent: true, store_history: false });
    };
    const hear = (data) => {
      if (dock.ended) { dock.forget(); dock.ended = false; }
      dock.tell(data);
    };
    const listen = (comm) => { comm.onMsg = ({ content }) => hear(content.data); dock.comm = comm; return comm; };
    const meet = async (kernel) => {
      if (!kernel) return dock.gone();
      if (kernel === met) return;
      met = kernel;
      let life; // the session id of messages, which changes with every start of the kernel
      kernel.iopubMessage.connect((_, { header }) => {
        if (life && life !== header.session) dock.gone();
        life = header.session;
      });
      kernel.registerCommTarget(TARGET, (comm, { content }) => { listen(comm); hear(content.data); });
      await context.ready;
      prepare(kernel);
      const { content } = await kernel.requestCommInfo({ target_name: TARGET });
      const known = Object.keys(content.comms ?? {});
      for (const id of known) if (!kernel.hasComm(id)) listen(kernel.createComm(TARGET, id)).send({});
      if (!known.length && !dock.boards.size) dock.gone();
    };
    const join = (kernel) => void meet(kernel).catch(() => {}); // the kernel may end before it answers
    sessionContext.kernelChanged.connect((_, { newValue }) => join(newValue));
    sessionContext.statusChanged.connect((_, status) => {
      if (!GONE.has(status)) return;
      dock.gone();
      const kernel = sessionContext.session?.kernel;
      if (status.endsWith("restarting") && kernel) setTimeout(prepare, 0, kernel); // before the learner's next cell
    });
    if (sessionContext.session?.kernel) join(sessionContext.session.kernel);
  }

  const look = make("style", "", STYLE);
  return {
    id: "hasim:stage",
    autoStart: true,
    activate(app) {
      document.head.append(look);
      // Voila loads extensions too, but has no document registry: there, a Board stays in the output of its cell.
      app.docRegistry?.addWidgetExtension("Notebook", { createNew: (panel, context) => follow(app, panel, context) });
    },
  };
};

const STYLE = `
.hasim-dock { overflow: auto; background: var(--jp-layout-color1); border-left: 1px solid var(--jp-border-color2); }
/* the Board's buttons stay in their place, whether there is a scroll bar or not, and while one scrolls */
.hasim-dock:not(.hasim-whole) { scrollbar-gutter: stable; }
.hasim-dock:not(.hasim-whole) :is(.hasim-controls, :has(> .hasim-controls)) { overflow: visible; }
.hasim-dock-bar { display: flex; gap: 6px; flex-wrap: wrap; padding: 4px 10px 0; }
.hasim-dock-bar button { font: inherit; color: var(--jp-ui-font-color1); background: var(--jp-layout-color2);
  border: 1px solid var(--jp-border-color1); border-radius: 6px; padding: 2px 10px; cursor: pointer; }
.hasim-dock-bar button[aria-pressed="true"] { background: var(--jp-layout-color1); border-width: 2px; font-weight: 700; }
.hasim-dock-bar .hasim-back { font-weight: 700; }
.hasim-whole { position: fixed; inset: 0; z-index: 9000; border: 0; }
.hasim-whole .hasim-dock-bar { display: none; }
.hasim-gone-line { padding: 8px 0; font-size: 15px; color: var(--jp-ui-font-color1); }
.hasim-gone > :not(.hasim-dock-bar) { filter: grayscale(1); opacity: .45; pointer-events: none; }
.hasim-gone .jupyter-widgets-disconnected::before { display: none !important; }
.hasim-above { border-left: 0; border-bottom: 1px solid var(--jp-border-color2); }
.hasim-docked .jp-OutputArea .hasim-controls { display: none; }
.hasim-docked [data-mime-type="application/vnd.jupyter.stdout"] pre { white-space: pre; }
.hasim-seat { padding: 4px 0; color: var(--jp-ui-font-color2); font-size: var(--jp-ui-font-size1); }`;
