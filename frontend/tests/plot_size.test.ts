import assert from "node:assert/strict";
import { test } from "node:test";

import { computePlotSize, computeTextHeight } from "../src/widgets/plot_size";

test("the plots fit their box on a tablet and in half of a laptop's screen", () => {
  for (const width of [406, 436, 453])
    for (const height of [218, 299, 373, 443])
      assert.deepEqual(computePlotSize({ width, height, zoom: 1 }), { width, height });
});

test("a narrow box scrolls only if it is too low to stack the plots", () => {
  assert.equal(computePlotSize({ width: 350, height: 300, zoom: 1 }).width, 350);
  assert.equal(computePlotSize({ width: 350, height: 299, zoom: 1 }).width, 400);
});

test("a 4:3 projector has the text size of a 16:9 one of its width, but never less than at 720 px", () => {
  assert.equal(computeTextHeight(1920, 1080), 1080);
  assert.equal(computeTextHeight(1600, 1200), 900);
  assert.equal(computeTextHeight(1024, 768), 720);
});
