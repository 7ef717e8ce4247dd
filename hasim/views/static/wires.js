// Routes the lines between the client, the nodes and the devices. This module does not access the DOM.

import { findPartition, listTopLevelNodes, usesGrid } from "./layout.js";

/**
 * @typedef {{left: number, top: number, width: number, height: number}} Rect In pixels, relative to the diagram.
 *
 * @typedef {object} Geometry
 * @property {Map<string, Rect>} cards The card of each node.
 * @property {Map<string, Rect>} devices
 * @property {?Rect} client
 * @property {Rect} grid The container of the cards.
 * @property {number} columnGap The distance between two columns of cards.
 * @property {number} em The font size.
 *
 * @typedef {object} Wire
 * @property {"polyline"|"polygon"|"curve"} shape A curve is a cubic Bézier curve.
 * @property {number[][]} points The vertices or control points, as `[x, y]`.
 * @property {string} className
 */

const getRight = (rect) => rect.left + rect.width;
const getBottom = (rect) => rect.top + rect.height;
const getCenterX = (rect) => rect.left + rect.width / 2;
const isInFirstRow = (card, grid) => card.top <= grid.top + 1;
const hasOneRow = (frame, { cards, grid }) => listTopLevelNodes(frame).every(({ name }) => isInFirstRow(cards.get(name), grid));

const createPolyline = (className, ...points) => ({ shape: "polyline", points, className });

function createCurve(className, from, to) {
  const middle = (from[1] + to[1]) / 2;
  return { shape: "curve", points: [from, [from[0], middle], [to[0], middle], to], className };
}

/** Create an arrowhead with its tip at `[x, y]`. It points down if `direction` is 1, and up if it is -1. */
function createArrowhead([x, y], direction, em) {
  const base = y - 0.7 * em * direction;
  return { shape: "polygon", points: [[x, y], [x - 0.45 * em, base], [x + 0.45 * em, base]], className: "arrowhead" };
}

function* routeClientWires(frame, { cards, client, grid, columnGap }) {
  for (const name of frame.client?.servers || []) {
    const card = cards.get(name), className = frame.client.served ? "served" : "refused";
    if (!card) continue;
    const from = [getCenterX(client), getBottom(client)], to = [getCenterX(card), card.top], margin = columnGap / 2;
    if (margin && !isInFirstRow(card, grid)) { // pass between the cards in the rows above
      const gutter = card.left > grid.left + 1 ? card.left - margin : getRight(card) + margin;
      const aboveGrid = (from[1] + grid.top) / 2, aboveCard = card.top - margin;
      yield createPolyline(className, from, [from[0], aboveGrid], [gutter, aboveGrid], [gutter, aboveCard], [to[0], aboveCard], to);
    } else yield createCurve(className, from, to);
  }
}

function* routeDeviceWires(frame, geometry) {
  if (!hasOneRow(frame, geometry)) return; // the wires would run behind other cards
  const { cards, devices, grid, em } = geometry, isGrid = usesGrid(frame);
  for (const [index, { name, icon, wires }] of frame.devices.entries()) {
    const showsIdleWires = frame.devices.length === 1 || ["disk", "quorum"].includes(icon); // avoids crossing wires
    const device = devices.get(name), position = (index + 1) / (frame.devices.length + 1);
    const fencing = frame.fencing.filter(({ via }) => !isGrid && via === name);
    for (const { name: node } of listTopLevelNodes(frame)) {
      const card = cards.get(node), from = [card.left + card.width * position, getBottom(card)];
      const to = [getCenterX(device) + Math.sign(getCenterX(card) - getCenterX(grid)) * device.width / 5, device.top];
      const operation = fencing.find(({ origin, target }) => origin === node || target === node);
      const isTarget = fencing.some(({ target }) => target === node);
      if (operation && operation.phase !== "failed") {
        yield createCurve(`fence ${operation.phase}`, isTarget ? [from[0], from[1] + 0.6 * em] : from, to);
        if (isTarget) yield createArrowhead(from, -1, em);
      } else if (node in wires && (isGrid ? !["", "lost"].includes(wires[node]) : wires[node] || showsIdleWires))
        yield createCurve(wires[node], from, to);
    }
  }
}

/** Route an arrow above the cards for each fencing operation that is not drawn through its device. */
function* routeFenceArrows(frame, geometry) {
  if (!hasOneRow(frame, geometry)) return;
  const { cards, grid, em } = geometry, top = grid.top - 1.3 * em;
  for (const { origin, target, phase, via } of frame.fencing) {
    const from = cards.get(origin), to = cards.get(target);
    if (!from || !to || from === to || (via && !usesGrid(frame))) continue;
    const direction = Math.sign(getCenterX(to) - getCenterX(from));
    const start = getCenterX(from) + direction * from.width / 4, end = getCenterX(to) - direction * to.width / 4;
    yield createPolyline(`fence ${phase}`, [start, from.top], [start, top], [end, top], [end, to.top - 0.6 * em]);
    yield createArrowhead([end, to.top], 1, em);
  }
}

/** Route a vertical line between adjacent cards whose nodes are in different partitions. */
function* routePartitionBoundaries(frame, { cards, columnGap, em }) {
  const names = usesGrid(frame) ? listTopLevelNodes(frame).map(({ name }) => name) : [];
  for (let index = 1; index < names.length; index++) {
    const pair = names.slice(index - 1, index + 1), partitions = pair.map((name) => findPartition(frame, name));
    const [previous, card] = pair.map((name) => cards.get(name)), x = card.left - columnGap / 2;
    if (!partitions.includes(-1) && partitions[0] !== partitions[1] && previous.top === card.top)
      yield createPolyline("boundary", [x, card.top - 0.2 * em], [x, getBottom(card) + 0.2 * em]);
  }
}

/**
 * Return the wires of a frame in drawing order.
 * @param {object} frame
 * @param {Geometry} geometry
 * @returns {Wire[]}
 */
export function routeWires(frame, geometry) {
  return [routeClientWires, routeDeviceWires, routeFenceArrows, routePartitionBoundaries].flatMap((route) => [...route(frame, geometry)]);
}

/** Return the SVG path data of a wire. */
export function formatPath({ shape, points: [first, ...rest] }) {
  return `M${first}${shape === "curve" ? "C" : "L"}${rest.join(" ")}${shape === "polygon" ? "z" : ""}`;
}
