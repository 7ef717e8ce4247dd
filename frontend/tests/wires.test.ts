// Tests for wire routing, with 1 to 16 nodes at several widths. tests/lab/test_diagram.py checks the real CSS layout.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { SceneData } from "../src/generated/messages";
import { countColumns } from "../src/widgets/cluster_view/layout";
import { formatPath, type Point, type Rect, routeWires, type Wire } from "../src/widgets/cluster_view/wires";
import { createFrame, createNode } from "./factories";

const WIDTHS = [320, 480, 640, 960, 1920];
const EM = 15;
const PADDING = 4;
const CARD_HEIGHT = 80;
const GRID_TOP = 70;
const VIEWPORT_HEIGHT = 300;

/** Place the cards as diagram.css does, with the client above them and a disk below them. */
function createGeometry(names: string[], width: number) {
  const isGrid = names.length > 2;
  const columns = isGrid ? countColumns(names.length, width, VIEWPORT_HEIGHT) : names.length;
  const gap = (isGrid ? 0.9 : 3.2) * EM;
  const rowPitch = CARD_HEIGHT + 0.6 * EM;
  const grid = {
    left: PADDING,
    top: GRID_TOP,
    width: width - 2 * PADDING,
    height: Math.ceil(names.length / columns) * rowPitch,
  };
  const pitch = Math.min((grid.width + gap) / columns, 22 * EM + gap);
  const left = (width - columns * pitch + gap) / 2;
  const cards = new Map(
    names.map((name, index) => [
      name,
      {
        left: left + (index % columns) * pitch,
        top: GRID_TOP + Math.floor(index / columns) * rowPitch,
        width: pitch - gap,
        height: CARD_HEIGHT,
      },
    ]),
  );
  const createCentered = (top: number) => ({ left: width / 2 - 60, top, width: 120, height: 26 });
  const devices = new Map([["disk", createCentered(GRID_TOP + grid.height + EM)]]);
  return { cards, devices, client: createCentered(PADDING), grid, columnGap: isGrid ? gap : 0, em: EM, columns };
}

type Layout = ReturnType<typeof createGeometry> & {
  names: string[];
  width: number;
  route: (fields: Partial<SceneData>) => Wire[];
  label: string;
};

/** Call `check` for each cluster size and width. `route` returns the wires of a frame with the given fields. */
function forEachLayout(check: (layout: Layout) => void) {
  for (let count = 1; count <= 16; count++)
    for (const width of WIDTHS) {
      const names = Array.from({ length: count }, (_, index) => `node${index + 1}`);
      const geometry = createGeometry(names, width);
      const frame = createFrame({ nodes: names.map((name) => createNode(name)) });
      check({
        ...geometry,
        names,
        width,
        route: (fields) => routeWires({ ...frame, ...fields }, geometry),
        label: `${count} nodes, ${width} px`,
      });
    }
}

const createDisk = (names: string[]) => ({
  name: "disk",
  icon: "disk",
  title: "",
  note: "",
  tone: "",
  selection: "",
  is_needed: true,
  wires: Object.fromEntries(names.map((name) => [name, "mounted"])),
});
const createClient = (served: boolean, servers: string[]) => ({ served, servers, address: "", result: "", label: "" });
const createFencing = (origin: string, target: string) => ({
  origin,
  target,
  phase: "pending",
  request: "",
});
const createPartition = (nodes: string[]) => ({ nodes, members: nodes, votes: null, countdown: null });
const getLast = <Item>(items: Item[]) => items[items.length - 1];
const getRect = (rects: Map<string, Rect>, name: string) => rects.get(name) ?? assert.fail(name);

/** Return points along a wire. */
function samplePoints({ shape, points }: Wire) {
  const fractions = Array.from({ length: 101 }, (_, index) => index / 100);
  const interpolate = (a: number[], b: number[], t: number) => a.map((value, axis) => value + t * (b[axis] - value));
  const evaluate = (controls: number[][], t: number): number[] =>
    controls.length === 1
      ? controls[0]
      : evaluate(
          controls.slice(1).map((point, index) => interpolate(controls[index], point, t)),
          t,
        );
  const segments = shape === "curve" ? [points] : points.slice(1).map((point, index) => [points[index], point]);
  return segments.flatMap((segment) => fractions.map((t) => evaluate(segment, t)));
}

const isInside = ([x, y]: number[], { left, top, width, height }: Rect, margin = 0) =>
  x > left + margin && x < left + width - margin && y > top + margin && y < top + height - margin;
const isOnEdge = ([x, y]: Point, rect: Rect, edge: string) =>
  x > rect.left && x < rect.left + rect.width && y === rect.top + (edge === "top" ? 0 : rect.height);

test("wires stay inside the diagram and do not cross any card", () => {
  forEachLayout(({ names, width, cards, devices, route, label }) => {
    const bounds = { left: 0, top: 0, width, height: getRect(devices, "disk").top + 1 };
    const wires = route({
      client: createClient(true, names),
      devices: [createDisk(names)],
      fencing: [createFencing(names[0], getLast(names)), createFencing(getLast(names), names[0])],
      partitions: names.map((name) => createPartition([name])),
    });
    assert.ok(wires.length > names.length, label);
    for (const wire of wires) {
      const points = samplePoints(wire);
      const message = `${label}: ${wire.className} ${formatPath(wire)}`;
      assert.ok(
        points.every((point) => isInside(point, bounds)),
        `outside the diagram with ${message}`,
      );
      for (const [name, card] of cards)
        assert.ok(!points.some((point) => isInside(point, card, 0.01)), `crosses ${name} with ${message}`);
    }
  });
});

test("client wire connects the client to the serving node", () => {
  forEachLayout(({ names, cards, client, route, label }) => {
    for (const name of names) {
      const wires = route({ client: createClient(false, [name]) });
      assert.deepEqual(
        wires.map(({ className }) => className),
        ["refused"],
        label,
      );
      assert.ok(
        isOnEdge(wires[0].points[0], client, "bottom") &&
          isOnEdge(getLast(wires[0].points), getRect(cards, name), "top"),
        label,
      );
    }
  });
});

test("device is connected to every node if the cards form one row, and otherwise to none", () => {
  forEachLayout(({ names, cards, devices, columns, route, label }) => {
    const wires = route({ devices: [createDisk(names)] });
    assert.equal(wires.length, columns === names.length ? names.length : 0, label);
    for (const [index, { points }] of wires.entries())
      assert.ok(
        isOnEdge(points[0], getRect(cards, names[index]), "bottom") &&
          isOnEdge(getLast(points), getRect(devices, "disk"), "top"),
        label,
      );
  });
});

test("fence arrow points at its target", () => {
  forEachLayout(({ names, cards, columns, route, label }) => {
    if (names.length === 1 || columns < names.length) return;
    for (const [origin, target] of [
      [names[0], getLast(names)],
      [getLast(names), names[0]],
    ]) {
      const wires = route({ devices: [createDisk(names)], fencing: [createFencing(origin, target)] });
      const arrowheads = wires.filter(({ className }) => className === "arrowhead");
      assert.equal(arrowheads.length, 1, label);
      assert.ok(isOnEdge(arrowheads[0].points[0], getRect(cards, target), "top"), label);
    }
  });
});

test("partition boundary separates adjacent cards in the same row", () => {
  forEachLayout(({ names, cards, columns, route, label }) => {
    for (let split = 1; split < names.length; split++) {
      const wires = route({ partitions: [names.slice(0, split), names.slice(split)].map(createPartition) });
      const before = getRect(cards, names[split - 1]);
      const after = getRect(cards, names[split]);
      assert.equal(wires.length, names.length > 2 && split % columns ? 1 : 0, label);
      for (const [x] of wires.flatMap(({ points }) => points))
        assert.ok(x > before.left + before.width && x < after.left, label);
    }
  });
});

test("shapes are formatted as SVG path data", () => {
  const points: Point[] = [
    [0, 1],
    [2, 3],
    [4, 5],
    [6, 7],
  ];
  assert.equal(formatPath({ shape: "curve", points }), "M0,1C2,3 4,5 6,7");
  assert.equal(formatPath({ shape: "polyline", points }), "M0,1L2,3 4,5 6,7");
  assert.equal(formatPath({ shape: "polygon", points }), "M0,1L2,3 4,5 6,7z");
});
