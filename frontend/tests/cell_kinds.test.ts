import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { type CellProgress, canRunUnasked, classifyCode, findStop } from "../src/extension/cell_kinds";

test("every set-up cell, step and question of the core path is recognized", () => {
  const names = readdirSync("../notebooks/en-pcs").filter((name) => /^(0[1-9]|10)-/.test(name));
  assert.equal(names.length, 10);
  for (const name of names) {
    const cells: { cell_type: string; source: string[] }[] = JSON.parse(
      readFileSync(`../notebooks/en-pcs/${name}`, "utf8"),
    ).cells;
    const [setup, ...others] = cells.filter((cell) => cell.cell_type === "code").map((cell) => cell.source.join(""));
    assert.equal(classifyCode(setup), "setup");
    for (const source of others) assert.equal(canRunUnasked(source), /your_turn|%%predict/.test(source), source);
  }
});

test("arbitrary code is neither hidden nor run", () => {
  for (const source of [
    'your_turn("a"); import os',
    'your_turn("a")\nimport os',
    "exercise(open('x'))",
    'from hasim.lab import demo; exec("import os")',
    "%%predict quorum\nimport os",
    "%%predict {open('x')}\n%%on node1\nls",
    "%%predict quorum\n%%on {open('x')}\nls",
    '%%predict quorum\nsession.wait(open("x"))',
    '%%predict quorum\nsession.save("x")',
  ]) {
    assert.ok(["python", "question"].includes(classifyCode(source)), source);
    assert.ok(!canRunUnasked(source), source);
  }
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
