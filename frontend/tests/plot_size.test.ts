import assert from "node:assert/strict";
import { test } from "node:test";

import { computePlotSize } from "../src/widgets/plot_size";

test("the plots fit their box on a tablet and in half of a laptop's screen", () => {
  for (const width of [406, 436, 453])
    for (const height of [218, 299, 373, 443])
      assert.deepEqual(computePlotSize({ width, height, zoom: 1 }), { width, height });
});

test("a narrow box scrolls only if it is too low to stack the plots", () => {
  assert.equal(computePlotSize({ width: 350, height: 300, zoom: 1 }).width, 350);
  assert.equal(computePlotSize({ width: 350, height: 299, zoom: 1 }).width, 400);
});
