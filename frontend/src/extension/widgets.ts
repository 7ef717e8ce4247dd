// Registers the views with ipywidgets. Unlike anywidget's models, these have no code to load and no time limit.

import type { AnyModel } from "@anywidget/types";
import {
  DOMWidgetModel,
  DOMWidgetView,
  IJupyterWidgetRegistry,
  isEqual,
  JupyterLuminoPanelWidget,
  JupyterLuminoWidget,
} from "@jupyter-widgets/base";
import type { JupyterFrontEndPlugin } from "@jupyterlab/application";
import { ignoreMessagesToRemovedViews, registerWidgetManager } from "../private_api";
import { mountView } from "../widgets/host";

class HasimModel extends DOMWidgetModel {
  override initialize(...args: Parameters<DOMWidgetModel["initialize"]>): void {
    super.initialize(...args);
    registerWidgetManager(this.widget_manager);
  }

  /** Keep the identity of unchanged values, which Backbone would replace without an event. */
  override set_state(state: Record<string, unknown>): void {
    super.set_state(Object.fromEntries(Object.entries(state).filter(([key, value]) => !isEqual(this.get(key), value))));
  }

  override send(...args: Parameters<DOMWidgetModel["send"]>): void {
    if (this.comm_live) super.send(...args);
  }
}

class HasimView extends DOMWidgetView {
  override render(): void {
    let isRemoved = false;
    this.once("remove", () => {
      isRemoved = true;
    });
    const mount = () => isRemoved || this.once("remove", mountView(this.model as unknown as AnyModel, this.el));
    void this.displayed.then(() => queueMicrotask(mount)); // after the containers have received their CSS classes
  }
}

export const widgetsPlugin: JupyterFrontEndPlugin<void> = {
  id: "hasim:widgets",
  description: "Renders the diagram, the plots and the terminal of a Board.",
  autoStart: true,
  requires: [IJupyterWidgetRegistry],
  activate(_, registry: IJupyterWidgetRegistry) {
    registry.registerWidget({ name: "_hasim", version: "1.0.0", exports: { HasimModel, HasimView } });
    for (const wrapper of [JupyterLuminoWidget, JupyterLuminoPanelWidget]) ignoreMessagesToRemovedViews(wrapper);
  },
};
