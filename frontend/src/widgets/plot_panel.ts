// The placement graph and the timeline. matplotlib draws all moments of a step into one SVG image, and this view shows
// the elements of the diagram's moment. The page requests the image for its own size and theme.

import { createBox, createButton, createElement } from "../dom";
import type { PlotReply, PlotRequest, PlotWidgetState, TimeAxis } from "../generated/messages";
import { MOMENT_EVENT, SEEK_EVENT, type Seek, type Stage } from "./moment";
import { createOutageLayer } from "./outage_layer";
import { computePlotSize, computeZoom } from "./plot_size";
import { findTime } from "./time_axis";
import type { ViewContext } from "./view";

const RETRY_DELAY_MS = 100; // after a resize, or while the kernel runs a cell
const SNAP_PX = 2;
const CLOCK_REDRAW_MS = 2000; // while the clock runs without events
const KEYS: Record<string, Seek> = {
  ArrowLeft: { offset: -1 },
  ArrowRight: { offset: 1 },
  Home: { to: "first" },
  End: { to: "result" },
};

const getKey = ({ width, height, dark, only, version }: PlotRequest) => [width, height, dark, only, version].join();

export function render({ model, el, signal }: ViewContext<PlotWidgetState>): void {
  const labels = model.get("labels");
  const getStage = () => el.closest(".hasim-controls")?.querySelector<Stage>("[data-hasim-stage]");
  const seek = (detail: Seek) => getStage()?.dispatchEvent(new CustomEvent(SEEK_EVENT, { detail }));
  const [image, scrubber] = ["hasim-plot-image", "hasim-scrubber"].map((name) => createElement("div", name));
  const outages = createOutageLayer(labels.outage, signal);
  const figure = createBox("hasim-plot-figure", image, scrubber, outages.element);
  const plot = createBox("hasim-plot", figure);
  const back = createButton("hasim-step-back", "‹", () => seek({ offset: -1 }));
  const next = createButton("hasim-step-next", "›", () => seek({ offset: 1 }));
  const [clock, counter] = [createElement("time", "hasim-clock"), createElement("span", "hasim-step-counter")];
  const switcher = createButton("hasim-plot-switch", labels.placement, () => {
    switcher.textContent = labels[largeKind];
    largeKind = largeKind === "placement" ? "failcounts" : "placement";
    update();
  });
  const stepper = createBox("hasim-stepper", switcher, clock, back, counter, next);
  Object.assign(back, { ariaLabel: labels.back, title: labels.back });
  Object.assign(next, { ariaLabel: labels.next });
  Object.assign(scrubber, { role: "slider", tabIndex: 0, hidden: true, ariaLabel: labels.events, ariaValueMin: "0" });
  plot.ariaBusy = "true";
  el.append(plot, stepper);

  let largeKind: "placement" | "failcounts" = "failcounts"; // the diagram already shows the placement
  let box = { width: 0, height: 0, zoom: 1 }; // cached, because measuring would force a layout before the first frame
  let pendingKey = "";
  let timer = 0;
  let received: PlotReply | undefined;
  let shown: PlotReply | undefined;
  let layers: SVGElement[] = [];
  let axis: TimeAxis | undefined;
  let draggedAxis: TimeAxis | undefined; // kept during a drag, which may reach another page of the timeline

  function createRequest(): PlotRequest {
    const isLarge = box.zoom > 1;
    return {
      ...computePlotSize(box),
      dark: document.body.dataset.jpThemeLight === "false",
      only: isLarge ? largeKind : "",
      version: model.get("version"),
    };
  }

  function mount(reply: PlotReply) {
    const { svg, status, request } = reply;
    shown = reply;
    if (svg) image.innerHTML = svg;
    else image.textContent = status;
    image.role = svg ? "img" : "status";
    layers = [...image.querySelectorAll<SVGElement>("[data-moments]")];
    Object.assign(figure.style, { width: `${request.width * box.zoom}px`, height: `${request.height * box.zoom}px` });
  }

  function showAxis(wanted: TimeAxis | undefined) {
    axis = wanted;
    scrubber.hidden = !axis;
    if (axis)
      scrubber.style.inset = [axis.top, 1 - axis.right, 1 - axis.bottom, axis.left]
        .map((at) => `${100 * at}%`)
        .join(" ");
  }

  function update() {
    const moment = getStage()?.moment;
    if (!moment) return;
    const { position, count } = moment;
    clock.textContent = moment.clock;
    counter.textContent = position < count ? `${position + 1}/${count}` : labels.now;
    // The buttons are never `disabled`, because they would lose the focus.
    [back.ariaDisabled, next.ariaDisabled] = [String(!moment.canGoBack), String(!count)];
    next.title = count && position === count ? labels.start : labels.next;
    Object.assign(scrubber, {
      ariaValueMax: count,
      ariaValueNow: position,
      ariaValueText: `${counter.textContent} ${moment.clock}`,
    });

    if (received !== shown && received?.revision === moment.revision) mount(received);
    const request = createRequest();
    const key = getKey(request);
    if (shown?.revision === moment.revision) {
      for (const layer of layers) layer.style.display = layer.dataset.moments?.[moment.index] === "1" ? "" : "none";
      showAxis(shown.axes.find(({ moments }) => moments.includes(moment.index)));
      outages.show(axis, position < count ? moment.time / 1000 : Infinity);
      image.ariaLabel = position < count ? `${labels.placement}, ${labels.failcounts}: ${moment.clock}` : shown.alt;
    }
    plot.ariaBusy = String(shown?.revision !== moment.revision || getKey(shown.request) !== key);

    // A request made at the first frame waits in the kernel, which answers it as soon as the step is complete.
    const isOutdated =
      !received ||
      getKey(received.request) !== key ||
      received.revision < moment.revision ||
      (received.revision === moment.revision && moment.time >= received.time + CLOCK_REDRAW_MS);
    if (!isOutdated || !box.height || timer || pendingKey === key) return;
    pendingKey = key;
    model.send({ plot: request });
  }

  function updateLater() {
    clearTimeout(timer);
    timer = window.setTimeout(() => {
      timer = 0;
      update();
    }, RETRY_DELAY_MS);
  }

  function receive(reply: PlotReply) {
    if (getKey(reply.request) !== pendingKey) return;
    pendingKey = "";
    if (!reply.svg && !reply.status) return updateLater();
    received = reply;
    update();
  }

  function scrub(event: PointerEvent) {
    if (event.type === "pointerdown" && event.button === 0) {
      scrubber.setPointerCapture(event.pointerId);
      draggedAxis = axis;
    }
    if (!shown || !draggedAxis || !scrubber.hasPointerCapture(event.pointerId)) return;
    const { left, width } = scrubber.getBoundingClientRect();
    seekTime(1000 * findTime(draggedAxis, (event.clientX + SNAP_PX - left) / width));
  }

  function seekTime(time: number) {
    seek(shown && time >= shown.time ? { to: "result" } : { time });
  }

  /** Follow a link to another page of the timeline or to an outage, or select the resource that was clicked. */
  function followLink({ target, clientX, clientY }: MouseEvent) {
    const gid = (target as Element).closest<SVGElement>("[data-gid]")?.dataset.gid ?? "";
    const [, kind, value] = gid.match(/^(seek|select|resource):(.+)/) ?? [];
    if (gid === "duration" || gid === "reason") outages.openNearest(clientX, clientY);
    else if (kind === "seek") seekTime(Number(value));
    else if (kind) model.send({ select: value });
  }

  function handleKey(event: KeyboardEvent) {
    if (!event.composedPath().includes(el) || event.shiftKey || event.ctrlKey || event.altKey || event.metaKey) return;
    if (event.key === "Escape" && outages.close()) return event.stopImmediatePropagation();
    const leavesEvent = event.key === "Escape" && getStage()?.dataset.hasimStepping === "true";
    const wanted = KEYS[leavesEvent ? "End" : event.key];
    // JupyterLab and the Board have their own shortcuts for these keys.
    if (wanted || ["Enter", " "].includes(event.key)) event.stopImmediatePropagation();
    if (!wanted) return;
    event.preventDefault();
    seek(wanted);
  }

  const sizeObserver = new ResizeObserver(([{ borderBoxSize }]) => {
    const { inlineSize: width, blockSize: height } = borderBoxSize[0];
    const zoom = computeZoom(el);
    box = { width, height, zoom };
    updateLater();
    update();
  });
  const themeObserver = new MutationObserver(update);
  sizeObserver.observe(plot, { box: "border-box" });
  themeObserver.observe(document.body, { attributeFilter: ["data-jp-theme-light"] });
  image.onclick = followLink;
  scrubber.onpointerdown = scrubber.onpointermove = scrub;
  window.addEventListener("keydown", handleKey, { capture: true, signal });
  window.addEventListener(MOMENT_EVENT, update, { signal });
  model.on("change:version", update);
  model.on("msg:custom", receive);
  signal.addEventListener("abort", () => {
    clearTimeout(timer);
    for (const observer of [sizeObserver, themeObserver]) observer.disconnect();
  });
}
