// The placement graph and the timeline. matplotlib draws all moments of a step into one SVG image, and this view shows
// the elements of the diagram's moment. The page requests the image for its own size and theme.

import { createBox, createButton, createElement } from "../dom";
import type { PlotReply, PlotRequest, PlotWidgetState } from "../generated/messages";
import { createColumnLayer } from "./column_layer";
import { MOMENT_EVENT, SEEK_EVENT, type Seek, type Stage } from "./moment";
import { createOutageLayer } from "./outage_layer";
import { computePlotSize, computeZoom } from "./plot_size";
import type { ViewContext } from "./view";

const RETRY_DELAY_MS = 100; // after a resize, or while the kernel runs a cell
const CLOCK_REDRAW_MS = 2000; // while the clock runs without events
const KEYS: Record<string, Seek> = {
  ArrowLeft: { offset: -1 },
  ArrowRight: { offset: 1 },
  Home: { to: "first" },
  End: { to: "result" },
};

const getKey = ({ width, height, dark, only, version, page }: PlotRequest) =>
  [width, height, dark, only, version, page].join();

export function render({ model, el, signal }: ViewContext<PlotWidgetState>): void {
  const labels = model.get("labels");
  const getStage = () => el.closest(".hasim-controls")?.querySelector<Stage>("[data-hasim-stage]");
  const seek = (detail: Seek) => getStage()?.dispatchEvent(new CustomEvent(SEEK_EVENT, { detail }));
  const image = createElement("div", "hasim-plot-image");
  const columns = createColumnLayer(labels.steps, ({ last_ms }) =>
    seek(last_ms === null ? { to: "result" } : { time: last_ms }),
  );
  const outages = createOutageLayer(labels.outage, signal);
  const figure = createBox("hasim-plot-figure", image, columns.element, outages.element);
  const plot = createBox("hasim-plot", figure);
  const back = createButton("hasim-step-back", "‹", () => seek({ offset: -1 }));
  const next = createButton("hasim-step-next", "›", () => seek({ offset: 1 }));
  const [clock, counter] = [createElement("time", "hasim-clock"), createElement("span", "hasim-step-counter")];
  const switcher = createButton("hasim-plot-switch", labels.placement, () => {
    switcher.textContent = labels[largeKind];
    largeKind = largeKind === "placement" ? "failcounts" : "placement";
    el.classList.toggle("hasim-shows-placement", largeKind === "placement");
    update();
  });
  const stepper = createBox("hasim-stepper", switcher, clock, back, counter, next);
  Object.assign(back, { ariaLabel: labels.back, title: labels.back });
  Object.assign(next, { ariaLabel: labels.next });
  plot.ariaBusy = "true";
  el.append(plot, stepper);

  let largeKind: "placement" | "failcounts" = "failcounts"; // if only one plot fits
  let box = { width: 0, height: 0, zoom: 1 }; // cached, because measuring would force a layout before the first frame
  let pendingKey = "";
  let timer = 0;
  let received: PlotReply | undefined;
  let shown: PlotReply | undefined;
  let layers: SVGElement[] = [];
  let chosenPage: { number: number; revision: number; index: number } | undefined; // until the diagram moves on

  function createRequest(): PlotRequest {
    const isLarge = box.zoom > 1;
    return {
      ...computePlotSize(box),
      dark: document.body.dataset.jpThemeLight === "false",
      only: isLarge ? largeKind : "",
      version: model.get("version"),
      page: chosenPage?.number ?? null,
    };
  }

  function mount(reply: PlotReply) {
    const { svg, status, request } = reply;
    shown = reply;
    switcher.hidden = !reply.only;
    if (svg) image.innerHTML = svg;
    else image.textContent = status;
    image.role = svg ? "img" : "status";
    layers = [...image.querySelectorAll<SVGElement>("[data-moments]")];
    Object.assign(figure.style, { width: `${request.width * box.zoom}px`, height: `${request.height * box.zoom}px` });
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
    if (chosenPage?.revision !== moment.revision || chosenPage.index !== moment.index) chosenPage = undefined;

    if (received !== shown && received?.revision === moment.revision) mount(received);
    const request = createRequest();
    const key = getKey(request);
    if (shown?.revision === moment.revision) {
      for (const layer of layers) layer.style.display = layer.dataset.moments?.[moment.index] === "1" ? "" : "none";
      const page = shown.pages.find(({ moments }) => moments.includes(moment.index));
      columns.show(page?.columns ?? []);
      outages.show(page, position < count ? moment.time / 1000 : Infinity);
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

  /** Follow a link to another page of the timeline, or select the resource that was clicked. */
  function followLink({ target }: MouseEvent) {
    const gid = (target as Element).closest<SVGElement>("[data-gid]")?.dataset.gid ?? "";
    const [, kind, value] = gid.match(/^(page|select|resource):(.+)/) ?? [];
    const moment = getStage()?.moment;
    if (kind === "page" && moment) {
      chosenPage = { number: Number(value), revision: moment.revision, index: moment.index };
      update();
    } else if (kind) model.send({ select: value });
  }

  function handleKey(event: KeyboardEvent) {
    if (!event.composedPath().includes(el) || event.shiftKey || event.ctrlKey || event.altKey || event.metaKey) return;
    if (event.key === "Escape" && outages.close()) return event.stopImmediatePropagation();
    if (columns.moveFocus(event)) {
      event.stopImmediatePropagation();
      return event.preventDefault();
    }
    const leavesEvent = event.key === "Escape" && getStage()?.dataset.hasimStepping === "true";
    const wanted = KEYS[leavesEvent ? "End" : event.key];
    if (["Enter", " "].includes(event.key)) event.stopPropagation(); // JupyterLab has its own shortcuts for them
    if (!wanted) return;
    event.stopImmediatePropagation(); // JupyterLab and the Board have their own shortcuts for these keys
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
  window.addEventListener("keydown", handleKey, { capture: true, signal });
  window.addEventListener(MOMENT_EVENT, update, { signal });
  model.on("change:version", update);
  model.on("msg:custom", receive);
  signal.addEventListener("abort", () => {
    clearTimeout(timer);
    for (const observer of [sizeObserver, themeObserver]) observer.disconnect();
  });
}
