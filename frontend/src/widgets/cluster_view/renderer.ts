// Shows diagrams in a viewport: measures the DOM, and applies the results of layout.ts and wires.ts to it.

import morphdom from "morphdom";
import { createSvgElement } from "../../dom";
import type { SceneData } from "../../generated/messages";
import { createDiagram, type RenderContext } from "./diagram";
import { createFitter } from "./fit";
import { createFitCache } from "./fit_cache";
import {
  type Content,
  chooseLayout,
  computeHeight,
  describeContent,
  type Layout,
  type Room,
  tightenLayout,
} from "./layout";
import { createRoomDivider } from "./room";
import { formatPath, routeWires } from "./wires";

const MOVE_DURATION_MS = 600;
const ANIMATION_DELAY = "--hasim-animation-delay";

/** The position of each resource instance, by its key. */
export type ResourceBoxes = Map<string | undefined, { element: HTMLElement; x: number; y: number; node?: string }>;

/** Connect the client, the nodes and the devices. The diagram must already be laid out. */
function drawWires(diagram: HTMLElement, frame: SceneData) {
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
    grid,
    columnGap: parseFloat(getComputedStyle(nodes).columnGap) || 0,
    em: parseFloat(getComputedStyle(diagram).fontSize),
  });
  const layer = createSvgElement("svg", { class: "hasim-wires", "aria-hidden": "true" });
  for (const wire of wires)
    createSvgElement("path", { d: formatPath(wire), class: `hasim-wire ${wire.className}` }, layer);
  diagram.append(layer); // prepending would restyle all siblings
}

/** Return a string that is the same for contexts with the same diagram. */
function getContentKey({
  frame: { time, clock, text, log, duration, events, ...content },
  moved,
  rebooted,
  slots,
  scores,
  hasScores,
  selected,
}: RenderContext) {
  return JSON.stringify([content, moved, rebooted, slots, scores, hasScores, selected]);
}

/** Return the functions that draw frames in the `viewport` element. */
export function createRenderer(viewport: HTMLElement) {
  let room: Room | null = null;
  const divider = createRoomDivider(viewport);
  let content: Content | undefined;
  let layout: Layout;
  let layoutKey = "";
  let fitCache = createFitCache();
  let shownKey = "";
  let moveEndTime = 0;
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

  /** Measure the room. This forces a layout, so it is done only when a size has changed. */
  function measureRoom(): Room {
    room = divider.measure();
    return room;
  }

  /** Choose the layout again if the configuration or the room has changed. */
  function updateLayout(frame: SceneData) {
    content = describeContent(frame, content);
    const currentRoom = room ?? measureRoom();
    const key = JSON.stringify([content, currentRoom]);
    if (key !== layoutKey) {
      layout = chooseLayout(content, currentRoom);
      fitCache = createFitCache();
    }
    layoutKey = key;
    divider.setHeight(computeHeight(layout));
  }

  /** Fit the content into the cards, which may grow for good. Return false if that takes a tight layout. */
  function fitCards(diagram: HTMLElement) {
    const fitter = createFitter(diagram, layout);
    const neededHeight = fitter.condense();
    if (neededHeight > layout.cardHeight && !layout.isTight) {
      layout = { ...layout, cardHeight: neededHeight };
      diagram.style.setProperty("--hasim-card-height", `${layout.cardHeight}em`);
      divider.setHeight(computeHeight(layout));
    }
    if (fitter.dropDetails()) return true;
    if (layout.isTight) fitter.force();
    return layout.isTight;
  }

  /** Draw a frame, and animate the resources from `previousBoxes`. The elements are reused if the content is unchanged. */
  function show(context: RenderContext, previousBoxes?: ResourceBoxes | null): void {
    updateLayout(context.frame);
    const key = JSON.stringify([layoutKey, layout, context.labels.client]) + getContentKey(context);
    const previous = viewport.querySelector<HTMLElement>(".hasim-diagram");
    if (previous && key === shownKey) return; // most clock ticks change nothing
    shownKey = key;
    let diagram = createDiagram(context, layout);
    const cache = layout.isTight ? fitCache : null; // other cards take at most four steps, and may still grow
    cache?.restore(diagram);
    const [focused, expanded] = [":focus", "[aria-expanded]"].map(
      (selector) => viewport.querySelector<HTMLElement>(selector)?.dataset.hasimSelection,
    );
    const find = (selection?: string) =>
      !selection ? null : viewport.querySelector<HTMLElement>(`[data-hasim-selection="${CSS.escape(selection)}"]`);
    if (previous && context.isIncomplete && moveEndTime < performance.now()) {
      // The first frame of a step differs little from the last result, so most elements keep their style and layout.
      diagram.style.setProperty(ANIMATION_DELAY, previous.style.getPropertyValue(ANIMATION_DELAY)); // all of them inherit it
      morphdom(previous, diagram);
      diagram = previous;
    } else {
      diagram.style.setProperty(ANIMATION_DELAY, `-${performance.now()}ms`); // CSS animations continue across frames
      viewport.replaceChildren(diagram);
    }
    find(focused)?.focus({ preventScroll: true });
    find(expanded)?.setAttribute("aria-expanded", "true");
    cache?.verify(diagram);
    if (!fitCards(diagram)) {
      layout = tightenLayout(layout, room ?? measureRoom());
      show(context, previousBoxes);
      return;
    }
    cache?.store(diagram);
    const moves = previousBoxes ? findMoves(previousBoxes, context.isResult) : [];
    drawWires(diagram, context.frame);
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

  /** Forget the previous cluster's content, and how much the cards have grown. */
  function resetSizes() {
    content = undefined;
    layoutKey = "";
  }

  const getMoveTimeLeft = () => moveEndTime - performance.now();
  return { measureResources, measureRoom, show, resetSizes, getMoveTimeLeft };
}
