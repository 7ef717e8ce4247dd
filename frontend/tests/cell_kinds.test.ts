import assert from "node:assert/strict";
import { test } from "node:test";
import { type CellProgress, classifyCode, findStop, rememberKind } from "../src/extension/cell_kinds";

test("the kernel's verdict replaces the kind in the metadata", () => {
  assert.equal(classifyCode("import os", { kind: "step" }), "step");
  rememberKind("import os", "python");
  assert.equal(classifyCode("import os", { kind: "step" }), "python");
  rememberKind('your_turn("a")', "step");
  assert.equal(classifyCode('your_turn("a")'), "step");
});

test("a cell that the learner can edit has the kind of its present text", () => {
  assert.equal(classifyCode("%%on node1\nls", { kind: "python" }), "shell");
  assert.equal(classifyCode("session.plot()", { kind: "question" }), "python");
});

test("a lesson waits at the first unfinished card after the learner's position", () => {
  const cells: CellProgress[] = [
    { kind: "step", state: "open" },
    { kind: "shell", state: "new" },
    { kind: "question", state: "new" },
    { kind: "exercise", state: "new" },
  ];
  assert.deepEqual(
    [0, 1, 2, 3].map((reached) => findStop(cells, reached)),
    [0, 2, 2, -1],
  );
  assert.equal(findStop(cells.with(1, { kind: "shell", state: "finished" }), 0), 2);
});

test("a lesson waits at its own code until it has run", () => {
  const cells: CellProgress[] = [
    { kind: "shell", state: "finished" },
    { kind: "shell", state: "new" },
    { kind: "python", state: "new" },
    { kind: "step", state: "new" },
  ];
  assert.deepEqual(
    [0, 2, 3].map((firstOwn) => findStop(cells, 0, (index) => index >= firstOwn)),
    [1, 2, 3],
  );
});

test("a lesson does not wait at the code that follows its last exercise", () => {
  const cells: CellProgress[] = [
    { kind: "python", state: "new" },
    { kind: "exercise", state: "new" },
    { kind: "python", state: "new" },
  ];
  assert.deepEqual(
    [0, 1].map((reached) => findStop(cells, reached, () => true)),
    [0, -1],
  );
});
