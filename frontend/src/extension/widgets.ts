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
import { mountView } from "../widgets/host";

/** The part of JupyterLab's widget manager that is not in `IWidgetManager`. */
interface NotebookWidgetManager {
  context?: object;
  disconnect?(): void;
}

const managersByContext = new WeakMap<object, NotebookWidgetManager>();

/** Mark the widgets of a notebook as disconnected. ipywidgets does so on a restart, but not on a crash or a shutdown. */
export function disconnectWidgets(context: object): void {
  managersByContext.get(context)?.disconnect?.();
}

class HasimModel extends DOMWidgetModel {
  override initialize(...args: Parameters<DOMWidgetModel["initialize"]>): void {
    super.initialize(...args);
    const manager = this.widget_manager as NotebookWidgetManager;
    if (manager.context) managersByContext.set(manager.context, manager);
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

/** ipywidgets applies a layout asynchronously, and throws a TypeError if the view has been removed in the meantime. */
function ignoreMessagesToRemovedViews(): void {
  for (const { prototype } of [JupyterLuminoWidget, JupyterLuminoPanelWidget]) {
    const { processMessage } = prototype;
    prototype.processMessage = function (message) {
      if (Reflect.get(this, "_view") !== null) processMessage.call(this, message);
    };
  }
}

export const widgetsPlugin: JupyterFrontEndPlugin<void> = {
  id: "hasim:widgets",
  description: "Renders the diagram, the plots and the terminal of a Board.",
  autoStart: true,
  requires: [IJupyterWidgetRegistry],
  activate(_, registry: IJupyterWidgetRegistry) {
    registry.registerWidget({ name: "hasim", version: "1.0.0", exports: { HasimModel, HasimView } });
    ignoreMessagesToRemovedViews();
  },
};
