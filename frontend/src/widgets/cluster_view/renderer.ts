// Shows diagrams in a viewport: measures the DOM, and applies the results of layout.ts and wires.ts to it.

import morphdom from "morphdom";
import { createSvgElement } from "../../dom";
import type { SceneData } from "../../generated/messages";
import { createDiagram, type RenderContext } from "./diagram";
import { canEnlarge, countColumns, DENSITIES, findScale, getMaxFontSize, getMinFontSize, type Scale } from "./layout";
import { formatPath, routeWires } from "./wires";

const MOVE_DURATION_MS = 600;
const MAX_CACHED_SCALES = 50;

/** The position of each resource instance, by its key. */
export type ResourceBoxes = Map<string | undefined, { element: HTMLElement; x: number; y: number; node?: string }>;

/** Connect the client, the nodes and the devices. The diagram must already be laid out. */
function drawWires(diagram: HTMLElement, frame: SceneData) {
  for (const layer of diagram.querySelectorAll(".hasim-wires")) layer.remove();
  const bounds = diagram.getBoundingClientRect();
  if (!bounds.width) return;
  const measure = (selector: string) => {
    const box = diagram.querySelector(selector)?.getBoundingClientRect();
    if (!box?.width) return undefined;
    return { left: box.left - bounds.left, top: box.top - bounds.top, width: box.width, height: box.height };
  };
  const measureAll = (items: { name: string }[], attribute: string) =>
    new Map(items.map(({ name }) => [name, measure(`[${attribute}="${CSS.escape(name)}"]`)]));
  const nodes = diagram.querySelector(".hasim-nodes");
  const grid = measure(".hasim-nodes");
  if (!nodes || !grid) return;
  const wires = routeWires(frame, {
    cards: measureAll(frame.nodes, "data-node"),
    devices: measureAll(frame.devices, "data-device"),
    client: measure(".hasim-client"),
    network: measure(".hasim-network"),
    grid,
    columnGap: parseFloat(getComputedStyle(nodes).columnGap) || 0,
    em: parseFloat(getComputedStyle(diagram).fontSize),
  });
  const layer = createSvgElement("svg", { class: "hasim-wires", "aria-hidden": "true" });
  for (const wire of wires)
    createSvgElement("path", { d: formatPath(wire), class: `hasim-wire ${wire.className}` }, layer);
  diagram.append(layer); // prepending would restyle all siblings
}

const hasTruncatedName = (diagram: HTMLElement) =>
  [...diagram.querySelectorAll(".hasim-node-header, .hasim-node-name, .hasim-resource-id")].some(
    (name) => name.scrollWidth > name.clientWidth,
  );

/** Apply a scale, and return whether all diagrams then fit in the viewport. They are laid out in one pass. */
function applyScale(viewport: HTMLElement, diagrams: HTMLElement[], { density, size }: Scale) {
  const { clientWidth: width, clientHeight: height } = viewport;
  for (const diagram of diagrams) {
    const columns = countColumns(diagram.querySelectorAll(".grid > .hasim-node").length, width, height);
    const style = {
      "font-size": `${size}px`,
      "--hasim-columns": `${columns}`,
      "--hasim-viewport-height": `${height}px`,
      transform: "",
      "min-height": "",
    };
    // Setting a value restyles the whole diagram, even if the value is unchanged.
    if (diagram.dataset.density !== DENSITIES[density].name) diagram.dataset.density = DENSITIES[density].name;
    for (const [name, value] of Object.entries(style))
      if (diagram.style.getPropertyValue(name) !== value) diagram.style.setProperty(name, value);
  }
  const canShrink = size > getMinFontSize(0, getMaxFontSize(viewport.closest(".hasim-large") !== null, innerHeight));
  return diagrams.every(
    (diagram) =>
      diagram.offsetHeight <= viewport.clientHeight &&
      diagram.scrollWidth <= width &&
      !(canShrink && hasTruncatedName(diagram)),
  );
}

/** Return a string that is the same for contexts with the same diagram. */
function getContentKey({
  frame: { time, clock, text, log, duration, events, ...content },
  moved,
  slots,
  scores,
  hasScores,
}: RenderContext) {
  return JSON.stringify([content, moved, slots, scores, hasScores]);
}

/** Return the functions that draw frames in the `viewport` element. All frames of an animation share one scale and height. */
export function createRenderer(viewport: HTMLElement) {
  let scale: Scale | null = null;
  let contentKey = "";
  let viewportKey = "";
  let layoutKey = "";
  let moveEndTime = 0;
  let shared: { scale: Scale; height: number } | null = null; // the scale and height of the current animation
  const resultScales = new Map<string, Scale>(); // saves the search when an undo returns to an earlier diagram
  const getMaxSize = () => getMaxFontSize(viewport.closest(".hasim-large") !== null, innerHeight);
  const measureResources = (): ResourceBoxes =>
    new Map(
      [...viewport.querySelectorAll<HTMLElement>("[data-key]")].map((element) => {
        const { x, y } = element.getBoundingClientRect();
        return [
          element.dataset.key,
          { element, x, y, node: element.closest<HTMLElement>("[data-node]")?.dataset.node },
        ];
      }),
    );

  function fit(diagram: HTMLElement) {
    scale ??= { density: 0, size: getMaxSize() };
    if (viewport.clientHeight)
      scale = findScale((candidate) => applyScale(viewport, [diagram], candidate), scale, getMaxSize());
  }

  /** Reset the scale if the viewport's width or mode has changed. Otherwise keep it, because each search step forces a layout. */
  function resetIfResized() {
    const current = [viewport.clientWidth, getMaxSize(), viewport.clientHeight > 0].join();
    if (current !== viewportKey) [scale, viewportKey] = [null, current];
  }

  /** Choose the scale and height at which all `contexts` fit. The caller must call `show` afterward. */
  function rescale(contexts: RenderContext[]) {
    shared = null;
    if (!contexts.length || !viewport.clientHeight) return;
    resetIfResized();
    const diagrams = [...new Map(contexts.map((context) => [getContentKey(context), context])).values()].map(
      createDiagram,
    );
    for (const diagram of diagrams) diagram.classList.add("measuring");
    const tryAll = (candidate: Scale) => applyScale(viewport, diagrams, candidate);
    const largest = { density: 0, size: getMaxSize() };
    scale ??= largest;
    // Each attempt lays out every diagram that takes part, so search with the fullest one and then verify the others.
    const countElements = (diagram: HTMLElement) => diagram.getElementsByTagName("*").length;
    const fullest = diagrams.reduce((a, b) => (countElements(b) > countElements(a) ? b : a));
    const tryFullest = (candidate: Scale) => applyScale(viewport, [fullest], candidate);
    tryFullest(scale);
    viewport.append(fullest);
    scale = findScale(tryFullest, canEnlarge(tryFullest, scale, getMaxSize()) ? largest : scale, getMaxSize());
    tryAll(scale);
    viewport.append(...diagrams.filter((diagram) => diagram !== fullest));
    const tallest = diagrams.reduce((a, b) => (b.offsetHeight > a.offsetHeight ? b : a));
    const tryTallest = (candidate: Scale) => applyScale(viewport, [tallest], candidate);
    scale = findScale(tryAll, findScale(tryTallest, scale, getMaxSize()), getMaxSize());
    shared = {
      scale,
      height: Math.min(
        viewport.clientHeight,
        Math.max(...diagrams.map((diagram) => diagram.getBoundingClientRect().height)),
      ),
    };
    for (const diagram of diagrams) diagram.remove();
  }

  /** Reset the scale if it is much smaller than the diagram requires. */
  function resetIfTooSmall(diagram: HTMLElement) {
    if (scale && canEnlarge((candidate) => applyScale(viewport, [diagram], candidate), scale, getMaxSize()))
      scale = null;
  }

  /** Draw a frame, and animate the resources from `previousBoxes`. The elements are reused if the content is unchanged. */
  function show(context: RenderContext, previousBoxes?: ResourceBoxes | null) {
    const key = getContentKey(context);
    const previous = viewport.querySelector<HTMLElement>(".hasim-diagram");
    let diagram = previous && key === contentKey ? previous : createDiagram(context);
    const getResultKey = () => [viewportKey, viewport.clientHeight, key].join();
    if (diagram !== previous) {
      const [focused, expanded] = [":focus", "[aria-expanded]"].map(
        (selector) => viewport.querySelector<HTMLElement>(selector)?.dataset.hasimSelection,
      );
      const find = (selection?: string) =>
        !selection ? null : viewport.querySelector<HTMLElement>(`[data-hasim-selection="${CSS.escape(selection)}"]`);
      if (previous) {
        // the previous scale usually still fits, which saves a layout
        diagram.style.cssText = previous.style.cssText;
        diagram.dataset.density = previous.dataset.density;
        Object.assign(diagram.style, { transform: "", minHeight: "" });
      }
      // Applying a scale measures the viewport, which would lay out the outgoing diagram before a step's first frame.
      const expected = !context.isIncomplete && (shared?.scale ?? resultScales.get(getResultKey()));
      if (expected) applyScale(viewport, [diagram], expected);
      if (previous && context.isIncomplete && moveEndTime < performance.now()) {
        // The first frame of a step differs little from the last result, so most elements keep their style and layout.
        morphdom(previous, diagram);
        diagram = previous;
      } else {
        diagram.style.setProperty("--hasim-animation-delay", `-${performance.now()}ms`); // CSS animations continue across frames
        viewport.replaceChildren(diagram);
      }
      find(focused)?.focus({ preventScroll: true });
      find(expanded)?.setAttribute("aria-expanded", "true");
      [contentKey, layoutKey] = [key, ""];
    }
    resetIfResized();
    const getLayoutKey = () => JSON.stringify([scale, shared, viewport.clientHeight, context.isResult]);
    if (layoutKey === getLayoutKey()) return; // most clock ticks do not change the layout
    const isPreview = context.isIncomplete && scale && viewport.clientHeight;
    // The result stays on screen, so it shows as much detail as fits, even if the animation had no room for it.
    const density = context.isResult && shared ? shared.scale.density - 1 : -1;
    const fitsMoreDetail =
      density >= 0 && applyScale(viewport, [diagram], { density, size: getMinFontSize(density, getMaxSize()) });
    const common = fitsMoreDetail ? null : shared;
    if (isPreview && scale) applyScale(viewport, [diagram], scale);
    else {
      const resultKey = getResultKey();
      const known = common?.scale ?? resultScales.get(resultKey);
      if (known) scale = known;
      else if (context.isResult) resetIfTooSmall(diagram);
      fit(diagram);
      if (resultScales.size >= MAX_CACHED_SCALES) resultScales.clear();
      if (context.isResult && scale) resultScales.set(resultKey, scale);
      // A longer caption may have reduced the viewport since the shared height was measured.
      if (common) diagram.style.minHeight = `${Math.min(common.height, viewport.clientHeight)}px`;
    }
    if (!isPreview && (shared?.scale ?? scale)?.density === DENSITIES.length - 1 && viewport.closest(".hasim-large")) {
      const remedy = viewport.classList.contains("hasim-tall") ? "hasim-crowded" : "hasim-tall";
      requestAnimationFrame(() => viewport.classList.add(remedy)); // a resize observer may be running
    }
    layoutKey = isPreview ? "" : getLayoutKey();
    const zoom = isPreview
      ? Math.min(viewport.clientHeight / diagram.offsetHeight, viewport.clientWidth / diagram.scrollWidth)
      : 1;
    const moves = previousBoxes && zoom >= 1 ? findMoves(previousBoxes, context.isResult) : [];
    drawWires(diagram, context.frame);
    // Shrink the first frame of a step with a transform, which is faster than searching for a scale.
    if (zoom < 1) diagram.style.transform = `scale(${zoom})`;
    for (const [element, transform] of moves)
      element.animate(
        [
          { transform, zIndex: 5 },
          { transform: "none", zIndex: 5 },
        ],
        { duration: MOVE_DURATION_MS, easing: "ease-in-out" },
      );
    if (moves.length) moveEndTime = performance.now() + MOVE_DURATION_MS;
  }

  /** Return each resource that has moved to another node or closes a gap, with the transform to its previous position. */
  function findMoves(previousBoxes: ResourceBoxes, isResult: boolean): [HTMLElement, string][] {
    return [...measureResources()].flatMap(([key, to]) => {
      const from = previousBoxes.get(key);
      return from && (from.node !== to.node || (isResult && from.y !== to.y))
        ? [[to.element, `translate(${from.x - to.x}px,${from.y - to.y}px)`]]
        : [];
    });
  }

  return { measureResources, rescale, show, getMoveTimeLeft: () => moveEndTime - performance.now() };
}
