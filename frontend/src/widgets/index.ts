import { render as card } from "./card";
import { render as clickable_html } from "./clickable_html";
import { render as cluster_view } from "./cluster_view";
import { render as command_list } from "./command_list";
import { render as comparison_plot } from "./comparison_plot";
import { render as input_listener } from "./input_listener";
import { render as plot_panel } from "./plot_panel";
import { render as terminal } from "./terminal";
import { render as terminal_slot } from "./terminal_slot";
import type { RenderView } from "./view";

/** The views, by the `view` attribute of their `FrontendWidget` class. */
// biome-ignore lint/suspicious/noExplicitAny: each view declares the state of its own model
export const VIEWS: Record<string, RenderView<any>> = {
  card,
  clickable_html,
  cluster_view,
  command_list,
  comparison_plot,
  input_listener,
  plot_panel,
  terminal,
  terminal_slot,
};
