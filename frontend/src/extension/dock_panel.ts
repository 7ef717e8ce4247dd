// Divides a notebook's panel between the text and the dock.

import type { ILabShell, JupyterFrontEnd } from "@jupyterlab/application";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { MessageLoop } from "@lumino/messaging";
import { BoxLayout, BoxPanel, Panel, SplitPanel, Widget } from "@lumino/widgets";
import { computeDockLayout } from "./dock_layout";

const MIN_FILE_BROWSER_WIDTH_PX = 1200; // in a narrower notebook, the file browser is collapsed

function setSizes(split: SplitPanel, sizes: number[]): void {
  split.processMessage(Widget.Msg.FitRequest); // until then, a child that was just shown counts as hidden
  split.setRelativeSizes(sizes);
}

export class DockPanel {
  readonly sidebar = new Panel();
  isFullscreen = false;
  private readonly split = new SplitPanel({ spacing: 5 });
  private readonly notebook = new BoxPanel({ spacing: 0 });
  private layout = computeDockLayout(Infinity); // the panel has no width yet
  private isFullscreenWanted = false;
  private hasUserSize = false;
  private isWide = false;

  constructor(
    private readonly app: JupyterFrontEnd,
    private readonly panel: NotebookPanel,
    private readonly panelLayout: BoxLayout,
  ) {
    this.sidebar.addClass("hasim-dock");
    this.sidebar.hide();
    this.split.handleMoved.connect(() => {
      this.hasUserSize = true;
    });
    this.split.addClass("hasim-dock-split");
    for (const widget of [this.notebook, this.sidebar]) this.split.addWidget(widget);
    if (panel.content.mode !== "edit") this.moveNotebook(); // it would interrupt the typing
    const observer = new ResizeObserver(() => this.updateOrientation());
    observer.observe(panel.node);
    MessageLoop.installMessageHook(panel, (_, { type }) => {
      // `isVisible` changes only after the hook has seen the message.
      if (["after-show", "after-hide"].includes(type))
        queueMicrotask(() => this.setFullscreen(this.isFullscreenWanted));
      return true;
    });
    panel.disposed.connect(() => {
      observer.disconnect();
      this.setFullscreen(false);
      // Otherwise the panel disposes of it. Doing that now would keep the notebook from learning that it is detached.
      if (!this.split.parent) this.split.dispose();
    });
  }

  reveal(isWide: boolean): void {
    if (isWide && !this.isWide) {
      this.isWide = true; // It stays so, because the text must not move when another Board comes to the front.
      this.updateOrientation();
    }
    if (!this.sidebar.isHidden) return;
    this.panel.addClass("hasim-docked");
    if (this.panel.isVisible && this.panel.node.clientWidth < MIN_FILE_BROWSER_WIDTH_PX)
      (this.app.shell as Partial<Pick<ILabShell, "collapseLeft">>).collapseLeft?.();
    if (!this.split.parent) this.moveNotebook();
    this.notebook.insertWidget(0, this.panel.toolbar); // the Board gets the full height
    this.sidebar.show();
    this.updateOrientation();
  }

  conceal(): void {
    this.setFullscreen(false);
    this.panel.removeClass("hasim-docked");
    this.sidebar.hide();
  }

  /** Move the notebook into the split panel. The browser resets the focus and the scroll position of a moved element. */
  private moveNotebook(): void {
    const { content } = this.panel;
    const [focused, { scrollTop }] = [document.activeElement, content.outerNode];
    this.panelLayout.insertWidget(this.panelLayout.widgets.indexOf(content), this.split);
    this.notebook.addWidget(content);
    for (const widget of [this.split, content]) BoxLayout.setStretch(widget, 1);
    for (const widget of [this.panel, this.split, this.notebook]) widget.processMessage(Widget.Msg.FitRequest);
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
    content.outerNode.scrollTop = scrollTop;
  }

  /** Enter or leave fullscreen mode, in which the notebook receives no keys or clicks. It pauses while the notebook is hidden. */
  setFullscreen(isWanted: boolean): void {
    this.isFullscreenWanted = isWanted;
    const enabled = isWanted && this.panel.isVisible;
    if (enabled === this.isFullscreen) return;
    this.isFullscreen = enabled;
    this.app.shell.node.inert = enabled;
    this.sidebar.toggleClass("hasim-fullscreen", enabled);
    this.sidebar.node.role = enabled ? "main" : null; // Jupyter's own landmarks are inert
    this.sidebar.parent = null;
    if (enabled) Widget.attach(this.sidebar, document.body);
    else {
      this.split.insertWidget(this.layout.dockIndex, this.sidebar);
      setSizes(this.split, this.layout.sizes);
    }
  }

  /** Place the Boards beside the text, or above it if the notebook is narrow. */
  private updateOrientation(): void {
    if (!this.split.parent || !this.panel.node.clientWidth || this.isFullscreen) return;
    this.layout = computeDockLayout(this.panel.node.clientWidth, this.isWide);
    const { orientation, dockIndex, sizes } = this.layout;
    this.sidebar.toggleClass("hasim-dock-top", orientation === "vertical");
    if (this.split.orientation !== orientation) {
      this.split.orientation = orientation;
      this.split.insertWidget(dockIndex, this.sidebar);
      this.hasUserSize = false;
    }
    if (!this.hasUserSize) setSizes(this.split, sizes);
  }
}
