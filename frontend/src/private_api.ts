// Every use of an API that JupyterLab or ipywidgets does not promise to keep, except for CSS class names.
// None of these functions throws if its API is gone. tests/lab/test_compatibility.py checks the other modules.

import type { Cell, CodeCell } from "@jupyterlab/cells";
import type { INotebookContent } from "@jupyterlab/nbformat";
import type { INotebookModel, NotebookPanel } from "@jupyterlab/notebook";
import type { IRenderMime } from "@jupyterlab/rendermime";
import type { Contents } from "@jupyterlab/services";
import type { BoxLayout, Panel, Widget } from "@lumino/widgets";
import type { Terminal as Xterm } from "@xterm/xterm";

/** The names of the APIs that were needed and not found. */
export const missingApis = new Set<string>();
/** Dispatches `change` when a name is added. */
export const missingApiEvents = new EventTarget();

function reportMissing(name: string): void {
  if (missingApis.has(name)) return;
  missingApis.add(name);
  missingApiEvents.dispatchEvent(new Event("change"));
}

type Renderer = IRenderMime.IRenderer & { mimeType?: string };

interface WidgetManager {
  context?: object;
  disconnect?(): void;
}

const managersByContext = new WeakMap<object, WidgetManager>();
let hasManagerWithoutContext = false;

/** Remember which notebook a widget manager serves. ipywidgets offers no way to look up a notebook's manager. */
export function registerWidgetManager(manager: object): void {
  const { context } = manager as WidgetManager;
  if (context) managersByContext.set(context, manager);
  else hasManagerWithoutContext = true; // normal in a console
}

/** Mark the widgets of a notebook as disconnected. ipywidgets does so on a restart, but not on a crash or a shutdown. */
export function disconnectWidgets(context: object): void {
  const manager = managersByContext.get(context);
  if (manager?.disconnect) manager.disconnect();
  else if (manager) reportMissing("WidgetManager.disconnect");
  else if (hasManagerWithoutContext) reportMissing("WidgetManager.context");
}

/** ipywidgets applies a layout asynchronously, and throws a TypeError if the view has been removed in the meantime. */
export function ignoreMessagesToRemovedViews(wrapper: { prototype: Pick<Widget, "processMessage"> } | undefined): void {
  if (!wrapper) return void reportMissing("JupyterLuminoWidget");
  const { processMessage } = wrapper.prototype;
  wrapper.prototype.processMessage = function (message) {
    if (!("_view" in this)) reportMissing("JupyterLuminoWidget._view");
    if (Reflect.get(this, "_view") !== null) processMessage.call(this, message);
  };
}

/**
 * Return how far ipywidgets has rendered a widget output. It reports this only as a child or as text.
 * A text that is not recognized gives `unknown`, and the dock offers a reload if that lasts.
 */
export function readRenderStatus(renderer: Widget): "rendered" | "loading" | "failed" | "unknown" {
  const { widgets } = renderer as Partial<Pick<Panel, "widgets">>;
  if (!widgets) reportMissing("WidgetRenderer.widgets");
  if (!widgets || widgets.length) return "rendered";
  const text = renderer.node.textContent ?? "";
  if (text.startsWith("Loading widget")) return "loading";
  return text.startsWith("Error displaying widget") ? "failed" : "unknown";
}

/** List the visible renderers of a MIME type in a cell, with their outputs. An output area does not expose them. */
export function listRenderers(cell: Cell, mimeType: string) {
  const area = (cell as Partial<Pick<CodeCell, "outputArea">>).outputArea;
  return (area?.widgets ?? []).flatMap((item, index) => {
    const renderer = (item as Partial<Pick<Panel, "widgets">>).widgets?.at(-1) as Renderer | undefined;
    return area && renderer?.mimeType === mimeType && !renderer.isHidden
      ? [{ renderer, output: area.model.get(index) }]
      : [];
  });
}

/** Whether a promise was rejected because a widget has missed one of its children. The error has no type of its own. */
export const isMissingModelError = (reason: unknown): boolean => String(reason).includes("widget model not found");

/** Return the layout that holds a notebook's text, or null. JupyterLab has no place for a widget beside the text. */
export function findContentLayout({ content, layout }: NotebookPanel): BoxLayout | null {
  const box = layout as Partial<BoxLayout> | null;
  if (box?.insertWidget && box.widgets?.includes(content)) return box as BoxLayout;
  reportMissing("NotebookPanel.layout");
  return null;
}

/** Return the xterm.js instance of a terminal widget, or null. The widget has no public methods for scrolling. */
export function findXterm(terminal: Widget): Xterm | null {
  const term: Xterm | undefined = Reflect.get(terminal, "_term");
  if (!term) reportMissing("Terminal._term");
  return term ?? null;
}

/** Let a function perform all saves of a notebook, including manual ones. Jupyter has no hook that can delay one. */
export function wrapSaves(context: NotebookPanel["context"], perform: (save: () => Promise<unknown>) => unknown): void {
  for (const name of ["save", "saveAs"] as const) {
    const save = context[name].bind(context);
    if (!Reflect.set(context, name, () => perform(save))) reportMissing(`Context.${name}`);
  }
}

/** Reject a save with the error that Jupyter does not report, because it stands for a click on Cancel. */
export const cancelSave = (): Promise<never> =>
  Promise.reject(Object.assign(new Error("Cancel"), { name: "ModalCancelError" }));

/** Start a notebook's kernel only if `canStart` agrees. Jupyter signals a new kernel only afterward. */
export function guardKernelStarts(session: NotebookPanel["sessionContext"], canStart: () => Promise<boolean>): void {
  for (const name of ["changeKernel", "startKernel"] as const) {
    const start = session[name].bind(session);
    const guarded = async (options?: object) => ((await canStart()) ? start(options) : null);
    if (!Reflect.set(session, name, guarded)) reportMissing(`SessionContext.${name}`);
  }
}

/** Rename a file only after `check` has resolved. Jupyter signals a rename only afterward. */
export function guardRenames(contents: Pick<Contents.IManager, "rename">, check: () => Promise<unknown>): void {
  const rename = contents.rename.bind(contents);
  const guarded = (path: string, newPath: string) => check().then(() => rename(path, newPath));
  if (!Reflect.set(contents, "rename", guarded)) reportMissing("ContentsManager.rename");
}

/** Change a notebook's content whenever it is loaded. Its outputs are rendered before any signal reports them. */
export function filterLoadedContent(
  model: Pick<INotebookModel, "fromJSON">,
  filter: (content: INotebookContent) => INotebookContent,
): void {
  const load = model.fromJSON.bind(model);
  const loadFiltered = (content: INotebookContent) => load(filter(content));
  if (!Reflect.set(model, "fromJSON", loadFiltered)) reportMissing("NotebookModel.fromJSON");
}

/** Call a function whenever a notebook's content has been loaded again. No signal tells that from an edit. */
export function afterLoading(model: Pick<INotebookModel, "fromJSON">, callback: () => void): void {
  const load = model.fromJSON.bind(model);
  const loadAndCall = (content: INotebookContent) => {
    load(content);
    callback();
  };
  if (!Reflect.set(model, "fromJSON", loadAndCall)) reportMissing("NotebookModel.fromJSON");
}

/**
 * Whether a dialog only reports a symptom of a lost server. Dialogs have no IDs, so this compares the translated title.
 * JupyterHub's dialog is not one of them: it can restart the server.
 */
export function isConnectionError(dialog: Widget, translate: (title: string) => string): boolean {
  const label = dialog.node.ariaLabel ?? dialog.node.querySelector(".jp-Dialog-header")?.textContent;
  return ["Server Connection Error", "Directory not found", "Error Starting Kernel", "File Save Error for %1"].some(
    (title) => label?.startsWith(translate(title)),
  );
}
