// The plot of the What if panel or of the expected downtime. The kernel works only when asked, and this view asks only
// while its panel is in view. It has at most one open request, so dragging a slider cannot build up a queue.

import { createElement } from "../dom";
import type { ComparisonReply, ComparisonRequest, ComparisonWidgetState } from "../generated/messages";
import { computeZoom } from "./plot_size";
import type { ViewContext } from "./view";

const REQUEST_DELAY_MS = 20; // lets the other widgets take their new size first
const MIN_WIDTH_PX = 300;
const MIN_HEIGHT_PX = 200;
const MIN_ZOOMED_HEIGHT_PX = 280; // below this, a projector gets smaller text instead of thinner lanes

const getKey = ({ width, height, dark, version }: ComparisonRequest) => [width, height, dark, version].join();

export function render({ model, el, signal }: ViewContext<ComparisonWidgetState>): void {
  const image = createElement("div", "hasim-plot-image");
  el.append(image);
  el.classList.add("hasim-plot");
  el.ariaBusy = "true";
  let shownKey = "";
  let pendingKey = "";
  let timer = 0;
  let isInView = false;

  function createRequest(): ComparisonRequest {
    const zoom = Math.max(1, Math.min(computeZoom(el), el.clientHeight / MIN_ZOOMED_HEIGHT_PX));
    return {
      width: Math.max(Math.floor(el.clientWidth / zoom), MIN_WIDTH_PX),
      height: Math.max(Math.floor(el.clientHeight / zoom), MIN_HEIGHT_PX),
      dark: document.body.dataset.jpThemeLight === "false",
      version: model.get("version"),
    };
  }

  function send() {
    const request = createRequest();
    if (pendingKey || !isInView || !el.offsetParent || getKey(request) === shownKey) return;
    pendingKey = getKey(request);
    model.send(request);
  }

  function update() {
    el.ariaBusy = String(getKey(createRequest()) !== shownKey);
    clearTimeout(timer);
    timer = window.setTimeout(send, REQUEST_DELAY_MS);
  }

  function receive({ request, svg, text }: ComparisonReply) {
    if (getKey(request) !== pendingKey) return; // for another view of the same Board
    pendingKey = "";
    if (svg) Object.assign(image, { innerHTML: svg, role: null });
    else if (text) Object.assign(image, { textContent: text, role: "status" });
    if (svg || text) shownKey = getKey(request);
    update();
  }

  const sizeObserver = new ResizeObserver(update);
  const themeObserver = new MutationObserver(update);
  const viewObserver = new IntersectionObserver((entries) => {
    isInView = entries[entries.length - 1].isIntersecting;
    update();
  });
  viewObserver.observe(el.parentElement ?? el);
  sizeObserver.observe(el);
  themeObserver.observe(document.body, { attributeFilter: ["data-jp-theme-light"] });
  model.on("change:version", update);
  model.on("msg:custom", receive);
  signal.addEventListener("abort", () => {
    clearTimeout(timer);
    for (const observer of [sizeObserver, themeObserver, viewObserver]) observer.disconnect();
  });
}
