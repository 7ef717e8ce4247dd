// Renders the widget of one docked Board. After a reload, ipywidgets may stop waiting for the models before they arrive.

import type { Notebook } from "@jupyterlab/notebook";
import type { IRenderMime } from "@jupyterlab/rendermime";
import { listRenderers, readRenderStatus } from "../private_api";
import { WIDGET_MIME_TYPE } from "./notebooks";

const POLL_INTERVAL_MS = 250;
const PATIENCE_MS = 45_000;

const sleep = () => new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));

export class BoardFrame {
  readonly widget: IRenderMime.IRenderer;
  status: "loading" | "slow" | "failed" | "ready" = "loading";

  constructor(
    private readonly notebook: Notebook,
    private readonly onStatusChange: () => void,
  ) {
    this.widget = notebook.rendermime.createRenderer(WIDGET_MIME_TYPE);
    this.widget.addClass("hasim-loading");
  }

  /** Render a model as soon as the page has it, and then the cell outputs that were waiting for the same models. */
  async render(modelId: string): Promise<void> {
    const { widget } = this;
    const data = { [WIDGET_MIME_TYPE]: { version_major: 2, version_minor: 0, model_id: modelId } };
    const attempt = () => widget.renderModel({ data, metadata: {}, trusted: true, setData() {} }).catch(console.warn);
    const timer = setTimeout(() => this.setStatus("slow"), PATIENCE_MS);
    await attempt();
    while (!widget.isDisposed && readRenderStatus(widget) !== "rendered") {
      await sleep();
      if (!widget.isDisposed && readRenderStatus(widget) === "failed") await attempt();
    }
    clearTimeout(timer);
    widget.removeClass("hasim-loading");
    this.setStatus("ready");
    do await sleep();
    while (this.listWidgetOutputs().some(({ renderer }) => readRenderStatus(renderer) === "loading"));
    for (const { renderer, output } of this.listWidgetOutputs())
      if (readRenderStatus(renderer) === "failed") void renderer.renderModel(output);
    if (widget.node.querySelector(".jupyter-widgets-error-widget")) this.setStatus("failed");
  }

  setStatus(status: BoardFrame["status"]): void {
    this.status = status;
    if (!this.widget.isDisposed) this.onStatusChange();
  }

  private listWidgetOutputs() {
    if (this.widget.isDisposed) return [];
    return this.notebook.widgets.flatMap((cell) => listRenderers(cell, WIDGET_MIME_TYPE));
  }
}
