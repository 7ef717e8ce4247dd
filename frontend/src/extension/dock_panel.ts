// Divides a notebook's panel between the text and the dock.

import type { ILabShell, JupyterFrontEnd } from "@jupyterlab/application";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { BoxLayout, BoxPanel, Panel, SplitPanel, Widget } from "@lumino/widgets";
import { computeDockLayout } from "./dock_layout";

const MIN_FILE_BROWSER_WIDTH_PX = 1200; // in a narrower notebook, the file browser is collapsed
const TERMINAL_SHARE = 0.55; // of the notebook's height
const MIN_TERMINAL_HEIGHT_PX = 340; // 20 lines and the tabs of the nodes

function setSizes(split: SplitPanel, sizes: number[]): void {
  split.processMessage(Widget.Msg.FitRequest); // until then, a child that was just shown counts as hidden
  split.setRelativeSizes(sizes);
}

export class DockPanel {
  readonly sidebar = new Panel();
  isFullscreen = false;
  private readonly split = new SplitPanel({ spacing: 5 });
  private readonly column = new SplitPanel({ orientation: "vertical", spacing: 5 });
  private readonly notebook = new BoxPanel({ spacing: 0 });
  /** The terminal remains part of its Board. The drawer only reserves the space, over which board.css positions it. */
  private readonly drawer = new Widget();
  private layout = computeDockLayout(Infinity); // the panel has no width yet
  private hasUserSize = false;
  private wantsDrawer = false;

  constructor(
    private readonly app: JupyterFrontEnd,
    private readonly panel: NotebookPanel,
  ) {
    this.sidebar.addClass("hasim-dock");
    this.sidebar.hide();
    this.drawer.hide();
    const box = panel.layout as BoxLayout;
    box.insertWidget(box.widgets.indexOf(panel.content), this.split);
    BoxLayout.setStretch(this.split, 1);
    this.split.handleMoved.connect(() => {
      this.hasUserSize = true;
    });
    this.split.addClass("hasim-dock-split");
    this.notebook.addWidget(panel.content);
    BoxLayout.setStretch(panel.content, 1);
    for (const widget of [this.notebook, this.drawer]) this.column.addWidget(widget);
    for (const widget of [this.column, this.sidebar]) this.split.addWidget(widget);
    const observer = new ResizeObserver((entries) => {
      if (entries.some(({ target }) => target === panel.node)) this.updateOrientation();
      const { offsetWidth: width, offsetHeight: height } = this.drawer.node;
      if (!height) return;
      for (const [name, size] of Object.entries({ width, height }))
        this.sidebar.node.style.setProperty(`--hasim-drawer-${name}`, `${size}px`);
    });
    for (const { node } of [panel, this.drawer]) observer.observe(node);
    panel.disposed.connect(() => {
      observer.disconnect();
      this.setFullscreen(false);
    });
  }

  reveal(): void {
    if (!this.sidebar.isHidden) return;
    this.panel.addClass("hasim-docked");
    if (this.panel.isVisible && this.panel.node.clientWidth < MIN_FILE_BROWSER_WIDTH_PX)
      (this.app.shell as Partial<Pick<ILabShell, "collapseLeft">>).collapseLeft?.();
    this.notebook.insertWidget(0, this.panel.toolbar); // the Board gets the full height
    this.sidebar.show();
    this.updateOrientation();
  }

  /** Enter or leave fullscreen mode, in which the notebook receives no keys or clicks. */
  setFullscreen(enabled: boolean): void {
    if (enabled === this.isFullscreen || (enabled && !this.panel.isVisible)) return;
    this.isFullscreen = enabled;
    this.app.shell.node.inert = enabled;
    this.sidebar.toggleClass("hasim-fullscreen", enabled);
    this.sidebar.parent = null;
    if (enabled) Widget.attach(this.sidebar, document.body);
    else if (this.split.isDisposed) this.sidebar.dispose();
    else {
      this.split.insertWidget(this.layout.dockIndex, this.sidebar);
      setSizes(this.split, this.layout.sizes);
    }
  }

  /** Show or hide the terminal under the notebook. In other layouts, it is one of the Board's tabs. */
  setDrawer(wanted: boolean): void {
    this.wantsDrawer = wanted;
    const isOpen = wanted && this.layout.orientation === "horizontal" && !this.isFullscreen;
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

  /** Place the Boards beside the text, or above it if the notebook is narrow. */
  private updateOrientation(): void {
    if (!this.panel.node.clientWidth || this.isFullscreen) return;
    this.layout = computeDockLayout(this.panel.node.clientWidth);
    const { orientation, dockIndex, sizes } = this.layout;
    this.sidebar.toggleClass("hasim-dock-top", orientation === "vertical");
    if (this.split.orientation !== orientation) {
      this.split.orientation = orientation;
      this.split.insertWidget(dockIndex, this.sidebar);
      this.hasUserSize = false;
    }
    if (!this.hasUserSize) setSizes(this.split, sizes);
    this.setDrawer(this.wantsDrawer);
  }

  /** Return the output of the last step or exercise on the screen, which the terminal should not cover. */
  private findVisibleTask(): Element | null | undefined {
    const { node } = this.panel.content;
    const view = node.getBoundingClientRect();
    return [...node.querySelectorAll(".hasim-step, .hasim-exercise")]
      .map((task) => task.closest(".jp-Cell-outputArea"))
      .findLast((output) => {
        const box = output?.getBoundingClientRect();
        return box?.height && box.bottom > view.top && box.top < view.bottom;
      });
  }
}
