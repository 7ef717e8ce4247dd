// Renders the widget of one docked Board. After a reload, ipywidgets may stop waiting for the models before they arrive.

import type { CodeCell } from "@jupyterlab/cells";
import type { Notebook } from "@jupyterlab/notebook";
import type { IRenderMime } from "@jupyterlab/rendermime";
import type { Panel } from "@lumino/widgets";
import { WIDGET_MIME_TYPE } from "./notebooks";

type WidgetRenderer = Panel & IRenderMime.IRenderer & { mimeType?: string };

const POLL_INTERVAL_MS = 250;
const PATIENCE_MS = 45_000;

const sleep = () => new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
const getStatus = (renderer: WidgetRenderer) => (renderer.widgets.length ? "" : (renderer.node.textContent ?? "")); // ipywidgets reports it only as text
const isLoading = (renderer: WidgetRenderer) => getStatus(renderer).startsWith("Loading widget");
const hasFailed = (renderer: WidgetRenderer) => getStatus(renderer).startsWith("Error displaying widget");

export class BoardFrame {
  readonly widget: WidgetRenderer;
  status: "loading" | "slow" | "failed" | "ready" = "loading";

  constructor(
    private readonly notebook: Notebook,
    private readonly onStatusChange: () => void,
  ) {
    this.widget = notebook.rendermime.createRenderer(WIDGET_MIME_TYPE) as WidgetRenderer;
    this.widget.addClass("hasim-loading");
  }

  /** Render a model as soon as the page has it, and then the cell outputs that were waiting for the same models. */
  async render(modelId: string): Promise<void> {
    const { widget } = this;
    const data = { [WIDGET_MIME_TYPE]: { version_major: 2, version_minor: 0, model_id: modelId } };
    const attempt = () => widget.renderModel({ data, metadata: {}, trusted: true, setData() {} }).catch(console.warn);
    const timer = setTimeout(() => this.setStatus("slow"), PATIENCE_MS);
    await attempt();
    while (!widget.isDisposed && !widget.widgets.length) {
      await sleep();
      if (!widget.isDisposed && hasFailed(widget)) await attempt();
    }
    clearTimeout(timer);
    widget.removeClass("hasim-loading");
    this.setStatus("ready");
    do await sleep();
    while (this.listWidgetOutputs().some(({ renderer }) => isLoading(renderer)));
    for (const { renderer, output } of this.listWidgetOutputs())
      if (hasFailed(renderer)) void renderer.renderModel(output);
    if (widget.node.querySelector(".jupyter-widgets-error-widget")) this.setStatus("failed");
  }

  setStatus(status: BoardFrame["status"]): void {
    this.status = status;
    if (!this.widget.isDisposed) this.onStatusChange();
  }

  private listWidgetOutputs() {
    if (this.widget.isDisposed) return [];
    return this.notebook.widgets.flatMap((cell) => {
      const area = (cell as Partial<Pick<CodeCell, "outputArea">>).outputArea;
      return (area?.widgets ?? []).flatMap((item, index) => {
        const renderer = (item as Partial<Pick<Panel, "widgets">>).widgets?.at(-1) as WidgetRenderer | undefined;
        return area && renderer?.mimeType === WIDGET_MIME_TYPE && !renderer.isHidden
          ? [{ renderer, output: area.model.get(index) }]
          : [];
      });
    });
  }
}
