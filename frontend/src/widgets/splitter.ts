// The handle between the diagram and the tabs. `share` is the diagram's percentage of the space that they share.

import type { SplitterState } from "../generated/messages";
import type { ViewContext } from "./view";

const MIN_PERCENT = 25;
const MAX_PERCENT = 85;
const KEY_STEP_PERCENT = 5;

export function render({ model, el }: ViewContext<SplitterState>): void {
  el.tabIndex = 0;
  const attributes = {
    role: "separator",
    "aria-label": model.get("label"),
    "aria-valuemin": MIN_PERCENT,
    "aria-valuemax": MAX_PERCENT,
  };
  for (const [name, value] of Object.entries(attributes)) el.setAttribute(name, String(value));

  function apply() {
    el.setAttribute("aria-valuenow", String(model.get("share")));
    el.parentElement?.style.setProperty("--hasim-share", `${model.get("share")}%`);
  }

  const resize = (share: number) => model.set("share", Math.round(Math.min(MAX_PERCENT, Math.max(MIN_PERCENT, share))));
  el.onpointerdown = (event) => el.setPointerCapture(event.pointerId);
  el.onpointermove = (event) => {
    if (!el.parentElement || !el.hasPointerCapture(event.pointerId)) return;
    const box = el.parentElement.getBoundingClientRect();
    const isRow = el.offsetHeight > el.offsetWidth;
    resize(100 * (isRow ? (event.clientX - box.left) / box.width : (event.clientY - box.top) / box.height));
  };
  el.onlostpointercapture = () => model.save_changes();
  el.onkeydown = (event) => {
    const direction = { ArrowUp: -1, ArrowLeft: -1, ArrowDown: 1, ArrowRight: 1 }[event.key];
    if (!direction) return;
    event.preventDefault();
    event.stopPropagation();
    resize(model.get("share") + direction * KEY_STEP_PERCENT);
    model.save_changes();
  };
  model.on("change:share", apply);
  apply();
}
