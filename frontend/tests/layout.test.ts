// Tests for the diagram's grid and scale, the dock's layout and the context menu's position.

import assert from "node:assert/strict";
import { test } from "node:test";
import { computeDockLayout } from "../src/extension/dock_layout";
import type { InstanceData } from "../src/generated/messages";
import {
  type Content,
  chooseLayout,
  chooseTitles,
  computeHeight,
  countColumns,
  describeContent,
  findSharedNotes,
  getFontSizes,
  listRuns,
  shortenNames,
} from "../src/widgets/cluster_view/layout";
import { computeMenuPosition } from "../src/widgets/menu";
import { createFrame, createNode } from "./factories";

const NODE_COUNTS = Array.from({ length: 16 }, (_, index) => index + 1);
const WIDTHS = [320, 480, 560, 640, 960, 1920];
const HEIGHTS = [200, 300, 420, 900];
const LAPTOP = { width: 632, height: 250, ...getFontSizes(false, 680) };
const PROJECTOR = { width: 798, height: 400, ...getFontSizes(true, 720) };

const createContent = (count: number, fields: Partial<Content> = {}): Content => ({
  resources: Array.from({ length: count }, (_, index) => `web${index}`),
  group_count: 1,
  nodeCount: 2,
  hasClient: true,
  hasDeviceRow: false,
  ...fields,
});

test("grid has no empty columns, and cards are at least 70 pixels wide", () => {
  for (const count of NODE_COUNTS)
    for (const width of WIDTHS)
      for (const height of HEIGHTS) {
        const columns = countColumns(count, width, height);
        const message = `${count} nodes in ${width}x${height}: ${columns} columns`;
        assert.ok(Number.isInteger(columns) && columns >= 1 && columns <= count, message);
        assert.ok(width / columns >= 70, message);
      }
});

test("wider viewport never has fewer columns", () => {
  for (const count of NODE_COUNTS)
    for (const height of HEIGHTS) {
      const columns = WIDTHS.map((width) => countColumns(count, width, height));
      assert.deepEqual(
        columns,
        [...columns].sort((a, b) => a - b),
      );
    }
});

test("up to five nodes are in one row if there is enough width", () => {
  assert.equal(countColumns(5, 500, 420), 5);
  assert.equal(countColumns(5, 499, 420), 2);
  assert.equal(countColumns(6, 960, 420), 3);
});

test("diagram without a grid has one column", () => {
  assert.equal(countColumns(0, 640, 420), 1);
});

test("font size follows the window height only in large mode", () => {
  assert.deepEqual(getFontSizes(false, 1080), { minSize: 11, maxSize: 15 });
  assert.deepEqual(getFontSizes(true, 1080), { minSize: 30, maxSize: 30 });
});

test("a small cluster has full detail at a legible size", () => {
  const [laptop, projector] = [LAPTOP, PROJECTOR].map((room) => chooseLayout(createContent(2), room));
  assert.deepEqual([laptop.density, projector.density], ["full", "full"]);
  assert.ok(laptop.size >= 12 && projector.size >= 20);
});

test("a diagram takes the height that its content needs, and never more than its room", () => {
  const getHeight = (content: Content) => computeHeight(chooseLayout(content, PROJECTOR));
  assert.ok(getHeight(createContent(2)) < 0.85 * PROJECTOR.height);
  assert.ok(getHeight(createContent(2)) < getHeight(createContent(2, { hasDeviceRow: true })));
  for (const nodeCount of NODE_COUNTS)
    for (const count of [0, 1, 5, 40])
      assert.ok(getHeight(createContent(count, { nodeCount })) <= PROJECTOR.height + 1);
});

test("a new device does not change the style of the cards", () => {
  for (const room of [LAPTOP, PROJECTOR]) {
    const [before, after] = [false, true].map((hasDeviceRow) => chooseLayout(createContent(2, { hasDeviceRow }), room));
    assert.deepEqual([after.density, after.size], [before.density, before.size]);
  }
});

test("a cluster that is down keeps its content", () => {
  const content = createContent(3);
  assert.equal(describeContent(createFrame({ nodes: [createNode("a"), createNode("b")] }), content), content);
});

test("the first resources of a cluster do not change the diagram's height on a projector", () => {
  const nodes = [createNode("a"), createNode("b")];
  const [down, ...heights] = [null, [], ["httpd"], ["httpd", "vip"]].map((resources) => {
    const frame = createFrame({ nodes, inventory: resources && { resources, group_count: 0 } });
    return computeHeight(chooseLayout(describeContent(frame), PROJECTOR));
  });
  assert.deepEqual(heights, [down, down, down]);
});

test("names that do not fit lose only what they share", () => {
  assert.deepEqual(shortenNames(["web01.lan", "web02.lan"], 9), ["web01.lan", "web02.lan"]);
  assert.deepEqual(shortenNames(["web01.example.com", "web02.example.com"], 9), ["web01", "web02"]);
  assert.deepEqual(shortenNames(["production-db-9", "production-db-10"], 6), ["…db-9", "…db-10"]);
  assert.deepEqual(shortenNames(["alpha-database", "bravo-database"], 6), ["alpha-database", "bravo-database"]);
});

test("a node's name gets smaller before it is shortened, as long as it is legible", () => {
  const names = ["osaka-mail-store-001", "osaka-mail-store-002"];
  assert.deepEqual(chooseTitles(names, { nameLength: 16, size: 20 }), { titles: names, scale: 0.8 });
  assert.deepEqual(chooseTitles(names, { nameLength: 16, size: 11 }), { titles: shortenNames(names, 16), scale: 1 });
  assert.deepEqual(chooseTitles(names, { nameLength: 30, size: 11 }), { titles: names, scale: 1 });
});

test("only a note that several resources show is shared", () => {
  const notes = { a: "unmanaged", b: "failed", c: "unmanaged", d: "", e: "" };
  const resources = Object.entries(notes).map(([id, note]) => ({ id, note }) as InstanceData);
  assert.deepEqual([...findSharedNotes({ ...createNode("node1"), resources })], [["unmanaged", ["a", "c"]]]);
});

test("a growing cluster loses detail and then its gaps, but not the size of its text", () => {
  const layouts = Array.from({ length: 100 }, (_, count) => chooseLayout(createContent(count), LAPTOP));
  const densities = layouts.map(({ density, isTight }) => (isTight ? "tight" : density));
  assert.deepEqual(
    densities.filter((density, index) => density !== densities[index - 1]),
    ["full", "compact", "tight"],
  );
  assert.ok(layouts.every(({ size }) => size >= 11));
});

test("a partition has one run for each group of adjacent cards", () => {
  const frame = createFrame({ nodes: ["a", "b", "c", "d"].map((name) => createNode(name)) });
  assert.deepEqual(listRuns(frame, ["a", "b", "d"]), [
    [0, 1],
    [3, 3],
  ]);
});

test("dock is above a narrow notebook and to the right of a wide one", () => {
  assert.deepEqual(computeDockLayout(899), { orientation: "vertical", dockIndex: 0, sizes: [45, 55] });
  assert.deepEqual(computeDockLayout(900), { orientation: "horizontal", dockIndex: 1, sizes: [50, 50] });
});

test("context menu is inside the viewport and touches its anchor", () => {
  const menu = { width: 240, height: 180 };
  for (const width of WIDTHS)
    for (const height of HEIGHTS)
      for (const x of [0, 0.5, 1])
        for (const y of [0, 0.5, 1]) {
          const anchor = { left: x * (width - 100), top: y * (height - 30), width: 100, height: 30 };
          const { left, top } = computeMenuPosition(anchor, menu, { width, height });
          const message = JSON.stringify({ anchor, width, height });
          assert.ok(left >= 0 && top >= 0 && left + menu.width <= width && top + menu.height <= height, message);
          assert.ok(left <= anchor.left + anchor.width && left + menu.width >= anchor.left, message);
          assert.ok(top <= anchor.top + anchor.height && top + menu.height >= anchor.top, message);
        }
});
