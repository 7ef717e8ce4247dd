// Tests for the diagram's grid and scale, the dock's layout and the context menu's position.

import assert from "node:assert/strict";
import { test } from "node:test";
import { computeDockLayout } from "../src/extension/dock_layout";
import {
  canEnlarge,
  countColumns,
  findScale,
  getMaxFontSize,
  getMinFontSize,
  type Scale,
} from "../src/widgets/cluster_view/layout";
import { computeMenuPosition } from "../src/widgets/menu";

const NODE_COUNTS = Array.from({ length: 16 }, (_, index) => index + 1);
const WIDTHS = [320, 480, 560, 640, 960, 1920];
const HEIGHTS = [200, 300, 420, 900];
const MAX_FONT_SIZE = 15;

/** Return a `tryScale` function for a diagram that fits up to the given font size at each density. */
function createTryScale(maxSizes: number[]) {
  const tryScale = (scale: Scale) => {
    tryScale.calls.push(scale);
    return scale.size <= maxSizes[scale.density];
  };
  tryScale.calls = [] as Scale[];
  return tryScale;
}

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

test("maximum font size follows the window height only in large mode", () => {
  assert.equal(getMaxFontSize(false, 1080), 15);
  assert.equal(getMaxFontSize(true, 1080), 60);
});

test("scale that fits is kept after a single layout", () => {
  const tryScale = createTryScale([20, 20, 20]);
  const limit = { density: 1, size: 12 };
  assert.deepEqual(findScale(tryScale, limit, MAX_FONT_SIZE), limit);
  assert.equal(tryScale.calls.length, 1);
});

test("search applies the most detailed density that fits, at nearly the largest size", () => {
  for (const maxSize of [MAX_FONT_SIZE, 60])
    for (let ratio = 0.2; ratio < 1; ratio += 0.01) {
      const maxSizes = [1, 1.2, 1.6].map((factor) => factor * ratio * maxSize);
      const tryScale = createTryScale(maxSizes);
      const scale = findScale(tryScale, { density: 0, size: maxSize }, maxSize);
      const best = maxSizes[scale.density];
      assert.equal(
        scale.density,
        maxSizes.findIndex((size, density) => size >= getMinFontSize(density, maxSize)),
      );
      assert.ok(scale.size <= best && scale.size >= best - 0.05 * maxSize, `${scale.size} instead of ${best}`);
      assert.deepEqual(tryScale.calls.at(-1), scale);
      assert.ok(tryScale.calls.length <= 13, `${tryScale.calls.length} layouts`);
    }
});

test("search does not return to a more detailed density", () => {
  assert.equal(findScale(createTryScale([15, 12, 12]), { density: 1, size: 14 }, MAX_FONT_SIZE).density, 1);
});

test("detail is reduced before text becomes smaller than 11 px", () => {
  assert.equal(findScale(createTryScale([10.9, 10.9, 15]), { density: 0, size: 15 }, MAX_FONT_SIZE).density, 2);
});

test("smallest scale is used if nothing fits", () => {
  assert.deepEqual(
    findScale(() => false, { density: 0, size: 15 }, MAX_FONT_SIZE),
    { density: 2, size: 4.4 },
  );
});

test("diagram is enlarged only for a noticeable gain", () => {
  assert.ok(canEnlarge(createTryScale([14, 15, 15]), { density: 0, size: 12 }, MAX_FONT_SIZE));
  assert.ok(canEnlarge(createTryScale([11, 12, 15]), { density: 1, size: 12 }, MAX_FONT_SIZE));
  assert.ok(!canEnlarge(createTryScale([12.5, 15, 15]), { density: 0, size: 12 }, MAX_FONT_SIZE));
  assert.ok(!canEnlarge(() => true, { density: 0, size: MAX_FONT_SIZE }, MAX_FONT_SIZE));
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
