import assert from "node:assert/strict";
import { test } from "node:test";

import { findTime } from "../src/widgets/time_axis";

const axis = { times: [10, 12, 112], positions: [0, 0.5, 1] };

test("a position is interpolated between its neighboring events", () => {
  assert.deepEqual(
    [0, 0.25, 0.5, 0.75].map((position) => findTime(axis, position)),
    [10, 11, 12, 62],
  );
});

test("a position outside the axis is the nearest edge", () => {
  assert.deepEqual(
    [-1, 1, 2].map((position) => findTime(axis, position)),
    [10, 112, 112],
  );
});
