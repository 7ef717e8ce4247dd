import assert from "node:assert/strict";
import { test } from "node:test";
import { findBoardInView } from "../src/extension/board_in_view";

const NOTEBOOK = ["#", "one", "", "two", "#", "exercise", "", "#"];

function find(heights: Record<number, number>, front: string): string {
  const cells = NOTEBOOK.map((name, index) => ({
    board: name.length > 1 ? name : undefined,
    visibleHeight: heights[index] ?? 0,
    isExercise: name === "exercise",
    hasHeading: name === "#",
  }));
  return findBoardInView(cells, front);
}

test("text belongs to the cluster above it, and an exercise ends with its section", () => {
  const boards = NOTEBOOK.map((_, index) => find({ [index]: 100 }, "exercise"));
  assert.deepEqual(boards, ["one", "one", "one", "two", "two", "exercise", "exercise", "two"]);
});

test("a Board stays while one of its cells is visible", () => {
  assert.equal(find({ 1: 10, 3: 200 }, "one"), "one");
  assert.equal(find({ 1: 10, 3: 200 }, "exercise"), "two");
});

test("a Board stays if it has no cell, or if the notebook is hidden", () => {
  assert.equal(find({ 1: 100 }, "imported"), "imported");
  assert.equal(find({}, "two"), "two");
});
