// The interface between a view and its host, which is the extension or anywidget.

import type { RenderProps } from "@anywidget/types";

/** `signal` is aborted when the view is removed. The host then also removes the view's listeners from `model`. */
export type ViewContext<State extends object> = Pick<RenderProps<State>, "model" | "el" | "signal">;

/**
 * Draw a view from the current state of its model, and keep it up to date.
 *
 * The host calls this once `el` is in the document. It calls it again, with an empty `el` and a new `signal`, after the
 * view has failed or the connection has been interrupted. A view must therefore not depend on earlier messages.
 */
export type RenderView<State extends object> = (context: ViewContext<State>) => void;
