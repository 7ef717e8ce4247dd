// Routes the lines between the client, the nodes and the devices. This module does not access the DOM.

import type { SceneData } from "../../generated/messages";
import { findPartition, isBesideClient, isSplit, listTopLevelNodes, usesGrid } from "./layout";

/** In pixels, relative to the diagram. */
export type Rect = { left: number; top: number; width: number; height: number };
export type Point = [x: number, y: number];

export interface Geometry {
  /** The card of each node. */
  cards: ReadonlyMap<string, Rect | undefined>;
  devices: ReadonlyMap<string, Rect | undefined>;
  client?: Rect;
  /** The container of the cards. */
  grid: Rect;
  /** The distance between two columns of cards. */
  columnGap: number;
  /** The font size. */
  em: number;
}

export interface Wire {
  /** A curve is a cubic Bézier curve. */
  shape: "polyline" | "polygon" | "curve";
  /** The vertices or control points. */
  points: Point[];
  className: string;
}

const getRight = (rect: Rect) => rect.left + rect.width;
const getBottom = (rect: Rect) => rect.top + rect.height;
const getCenterX = (rect: Rect) => rect.left + rect.width / 2;
const isInFirstRow = (card: Rect | undefined, grid: Rect) => card !== undefined && card.top <= grid.top + 1;
const hasOneRow = (frame: SceneData, { cards, grid }: Geometry) =>
  listTopLevelNodes(frame).every(({ name }) => isInFirstRow(cards.get(name), grid));

const createPolyline = (className: string, ...points: Point[]): Wire => ({ shape: "polyline", points, className });

function createCurve(className: string, from: Point, to: Point): Wire {
  const middle = (from[1] + to[1]) / 2;
  return { shape: "curve", points: [from, [from[0], middle], [to[0], middle], to], className };
}

/** Create an arrowhead that points down to `[x, y]`. */
function createArrowhead([x, y]: Point, em: number): Wire {
  const base = y - 0.7 * em;
  return {
    shape: "polygon",
    points: [
      [x, y],
      [x - 0.45 * em, base],
      [x + 0.45 * em, base],
    ],
    className: "arrowhead",
  };
}

function* routeClientWires(frame: SceneData, { cards, client, grid, columnGap, em }: Geometry): Generator<Wire> {
  if (!frame.client || !client) return;
  for (const name of frame.client.servers) {
    const card = cards.get(name);
    const className = frame.client.served ? "served" : "refused";
    if (!card) continue;
    // The wire starts near its card, which keeps it away from the fence arrows.
    const start = Math.min(Math.max(getCenterX(card), client.left + em), getRight(client) - em);
    const from: Point = [start, getBottom(client)];
    const to: Point = [getCenterX(card), card.top];
    const margin = columnGap / 2;
    if (margin && !isInFirstRow(card, grid)) {
      // pass between the cards in the rows above
      const gutter = card.left > grid.left + 1 ? card.left - margin : getRight(card) + margin;
      const aboveGrid = (from[1] + grid.top) / 2;
      const aboveCard = card.top - margin;
      yield createPolyline(
        className,
        from,
        [from[0], aboveGrid],
        [gutter, aboveGrid],
        [gutter, aboveCard],
        [to[0], aboveCard],
        to,
      );
    } else yield createCurve(className, from, to);
  }
}

function* routeDeviceWires(frame: SceneData, geometry: Geometry): Generator<Wire> {
  if (!hasOneRow(frame, geometry)) return; // the wires would run behind other cards
  const { cards, devices, grid } = geometry;
  for (const data of frame.devices) {
    const device = devices.get(data.name);
    if (!device) continue;
    for (const [node, state] of Object.entries(data.wires)) {
      const card = cards.get(node);
      if (!card) continue;
      const x = getCenterX(device) + (Math.sign(getCenterX(card) - getCenterX(grid)) * device.width) / 5;
      if (isBesideClient(data)) {
        // The wire of the client ends in the middle of the card.
        yield createCurve(state, [card.left + 0.8 * card.width, card.top], [x, getBottom(device)]);
      } else {
        // A wire starts at the frame of a partition, so that it does not cross the votes.
        yield createCurve(state, [getCenterX(card), getBottom(isSplit(frame) ? grid : card)], [x, device.top]);
      }
    }
  }
}

/** Route an arrow above the cards for each fencing operation. */
function* routeFenceArrows(frame: SceneData, geometry: Geometry): Generator<Wire> {
  if (!hasOneRow(frame, geometry)) return;
  const { cards, grid, em } = geometry;
  const top = grid.top - 1.05 * em;
  for (const { origin, target, phase } of frame.fencing) {
    const from = cards.get(origin);
    const to = cards.get(target);
    if (!from || !to || from === to) continue;
    const direction = Math.sign(getCenterX(to) - getCenterX(from));
    const start = getCenterX(from) + direction * (from.width / 2 - 1.2 * em);
    const end = getCenterX(to) - direction * (to.width / 2 - 1.2 * em);
    yield createPolyline(`fence ${phase}`, [start, from.top], [start, top], [end, top], [end, to.top - 0.6 * em]);
    yield createArrowhead([end, to.top], em);
  }
}

/** Route a vertical line between adjacent cards whose nodes are in different partitions. */
function* routePartitionBoundaries(frame: SceneData, { cards, columnGap, em }: Geometry): Generator<Wire> {
  const names = usesGrid(frame) ? listTopLevelNodes(frame).map(({ name }) => name) : [];
  for (let index = 1; index < names.length; index++) {
    const pair = names.slice(index - 1, index + 1);
    const partitions = pair.map((name) => findPartition(frame, name));
    const [previous, card] = pair.map((name) => cards.get(name));
    if (!previous || !card) continue;
    const x = card.left - columnGap / 2;
    if (!partitions.includes(-1) && partitions[0] !== partitions[1] && previous.top === card.top)
      yield createPolyline("boundary", [x, card.top - 0.2 * em], [x, getBottom(card) + 0.2 * em]);
  }
}

/** Return the wires of a frame in drawing order. */
export function routeWires(frame: SceneData, geometry: Geometry): Wire[] {
  return [routeClientWires, routeDeviceWires, routeFenceArrows, routePartitionBoundaries].flatMap((route) => [
    ...route(frame, geometry),
  ]);
}

/** Return the SVG path data of a wire. */
export function formatPath({ shape, points: [first, ...rest] }: Omit<Wire, "className">) {
  return `M${first}${shape === "curve" ? "C" : "L"}${rest.join(" ")}${shape === "polygon" ? "z" : ""}`;
}
