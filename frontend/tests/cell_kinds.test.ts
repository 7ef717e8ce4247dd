import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { type CellProgress, canRunUnasked, classifyCode, findStop, isCardKind } from "../src/extension/cell_kinds";

test("the allow-list accepts every cell of every built notebook as what its metadata says", () => {
  const paths = ["en", "ja", "en-pcs", "ja-pcs"].flatMap((edition) =>
    readdirSync(`../notebooks/${edition}`)
      .filter((name) => name.endsWith(".ipynb"))
      .map((name) => `../notebooks/${edition}/${name}`),
  );
  assert.ok(paths.length > 80);
  for (const path of paths)
    for (const { cell_type, source, metadata } of JSON.parse(readFileSync(path, "utf8")).cells) {
      if (cell_type !== "code") continue;
      const [code, { kind }] = [source.join(""), metadata.hasim];
      assert.equal(classifyCode(code, metadata.hasim), kind, code);
      assert.equal(canRunUnasked(code), isCardKind(kind), code);
    }
});

test("metadata cannot turn code into a step", () => {
  assert.equal(classifyCode("import os", { kind: "step" }), "python");
  assert.equal(classifyCode('your_turn("a")', { kind: "setup" }), "python");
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
