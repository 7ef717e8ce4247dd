// The figure in the Plots tab. The page requests it for its own size and theme, so nothing is rendered for a hidden tab.

import type { PlotReply, PlotRequest, PlotWidgetState, TimeAxis } from "../generated/messages";
import type { ViewContext } from "./view";

const RETRY_DELAY_MS = 100; // after a resize, or while the kernel runs a cell
const LARGE_MODE_HEIGHT_PX = 540; // in large mode, the figure is enlarged as if the window had this height
const MIN_WIDTH_PX = 400; // a smaller tab scales the image down
const MIN_HEIGHT_PX = 150;
const LEGIBLE_HEIGHT_PX = 200; // enlarging leaves the figure at least this high

const getKey = ({ revision, width, height, ratio, dark }: PlotRequest) => [revision, width, height, ratio, dark].join();

/** Return the position in pixels of the line that marks a time, or null if the time is outside the axis. The image is centered in `box`. */
export function locateCursor(
  axis: TimeAxis,
  seconds: number,
  box: Record<"left" | "top" | "width" | "height", number>,
  aspectRatio: number,
) {
  const fraction = (seconds - axis.start) / (axis.end - axis.start);
  if (!(fraction >= 0 && fraction <= 1)) return null;
  const width = Math.min(box.width, box.height * aspectRatio),
    height = width / aspectRatio;
  return {
    left: box.left + (box.width - width) / 2 + width * (axis.left + fraction * (axis.right - axis.left)),
    top: box.top + (box.height - height) / 2 + height * axis.top,
    height: height * (axis.bottom - axis.top),
  };
}

/** A new image replaces the old one once it is decoded. */
export function render({ model, el, signal }: ViewContext<PlotWidgetState>): void {
  let requestedKey = "";
  let timer: ReturnType<typeof setTimeout> | undefined;
  let timeAxis: TimeAxis | null = null;
  const cursor = Object.assign(document.createElement("div"), { className: "hasim-time-cursor", hidden: true });
  let box = { width: 0, height: 0 }; // cached, because measuring would force a layout before the first frame
  el.tabIndex = 0; // allow scrolling with the keyboard
  el.setAttribute("aria-busy", "true");

  function update(delayMs: number) {
    if (!box.height) {
      // hidden: request the plot again when the tab is opened
      clearTimeout(timer);
      requestedKey = "";
      return el.setAttribute("aria-busy", "true");
    }
    const zoom = el.closest(".hasim-large")
      ? Math.max(
          1,
          Math.min(innerHeight / LARGE_MODE_HEIGHT_PX, box.width / MIN_WIDTH_PX, box.height / LEGIBLE_HEIGHT_PX),
        )
      : 1;
    const request = {
      revision: model.get("revision"),
      width: Math.max(Math.round(box.width / zoom), MIN_WIDTH_PX),
      height: Math.max(Math.round(box.height / zoom), MIN_HEIGHT_PX),
      ratio: zoom * devicePixelRatio,
      dark: document.body.dataset.jpThemeLight === "false",
    };
    if (getKey(request) === requestedKey) return;
    [requestedKey, timeAxis, cursor.hidden] = [getKey(request), null, true];
    el.setAttribute("aria-busy", "true");
    clearTimeout(timer);
    timer = setTimeout(() => model.send({ plot: request }), delayMs);
  }

  /** Mark the moment that the diagram shows, while it plays an animation or shows an earlier event. */
  function moveCursor() {
    const { hasimPlaying, hasimStepping, hasimTime } =
      el.closest(".hasim-controls")?.querySelector<HTMLElement>("[data-hasim-stage]")?.dataset ?? {};
    const image = timeAxis && [hasimPlaying, hasimStepping].includes("true") && el.querySelector("img");
    const imageBox = image && {
      left: image.offsetLeft,
      top: image.offsetTop,
      width: image.offsetWidth,
      height: image.offsetHeight,
    };
    const position =
      timeAxis &&
      image &&
      imageBox &&
      locateCursor(timeAxis, Number(hasimTime) / 1000, imageBox, image.naturalWidth / image.naturalHeight);
    cursor.hidden = !position;
    for (const [name, value] of Object.entries(position || {})) cursor.style.setProperty(name, `${value}px`);
  }

  async function receive({ plot, retry, status, src, alt, axis, width, download }: PlotReply) {
    if (download && el.offsetParent) Object.assign(document.createElement("a"), { href: src, download }).click();
    if (!plot || getKey(plot) !== requestedKey) return;
    if (retry) {
      requestedKey = "";
      return update(RETRY_DELAY_MS);
    }
    const content = src ? Object.assign(new Image(), { src, alt }, width ? { width } : {}) : new Text(status);
    if (content instanceof Image) await content.decode().catch(() => {});
    if (signal.aborted || getKey(plot) !== requestedKey) return;
    el.replaceChildren(content, cursor);
    timeAxis = axis ?? null;
    moveCursor();
    const board = el.closest(".hasim-controls");
    if (board) stageObserver.observe(board, { subtree: true, attributeFilter: ["data-hasim-time"] });
    el.setAttribute("aria-busy", "false");
  }

  const updateNow = () => update(0);
  const sizeObserver = new ResizeObserver(() => {
    box = { width: el.offsetWidth, height: el.offsetHeight };
    update(RETRY_DELAY_MS);
  });
  const stageObserver = new MutationObserver(moveCursor);
  const themeObserver = new MutationObserver(updateNow);
  sizeObserver.observe(el, { box: "border-box" });
  themeObserver.observe(document.body, { attributeFilter: ["data-jp-theme-light"] });
  model.on("change:revision", updateNow);
  model.on("msg:custom", receive);
  signal.addEventListener("abort", () => {
    clearTimeout(timer);
    for (const observer of [sizeObserver, stageObserver, themeObserver]) observer.disconnect();
  });
}
