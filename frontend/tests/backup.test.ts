import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { isCopyOf, parseNotebook } from "../src/extension/backup_content";

const formatNotebook = (cell: unknown) =>
  JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: {}, cells: [cell] });
const CELL = { cell_type: "code", source: "", metadata: {}, outputs: [] };

function readLesson(name: string) {
  const notebook = parseNotebook(readFileSync(`../notebooks/${name}.ipynb`, "utf8"));
  assert.ok(notebook);
  return notebook;
}

test("damaged notebooks are rejected", () => {
  const cells = [null, { ...CELL, source: 1 }, { ...CELL, outputs: [{}] }, { ...CELL, cell_type: "other" }];
  for (const text of ["", "null", "{}", ...cells.map(formatNotebook)]) assert.equal(parseNotebook(text), null, text);
});

test("outputs are untrusted, and their lines are joined", () => {
  const createOutputs = (html: unknown) => [
    { output_type: "display_data", data: { "text/html": html, "application/json": ["a"] } },
  ];
  const text = formatNotebook({ ...CELL, metadata: { trusted: true }, outputs: createOutputs(["a\n", "b"]) });
  assert.deepEqual(parseNotebook(text)?.cells, [
    { ...CELL, metadata: { trusted: false }, outputs: createOutputs("a\nb") },
  ]);
});

test("an output that Jupyter would sign without a look is rejected, and saved widgets are removed", () => {
  const outputs = [{ output_type: "update_display_data", data: { "application/javascript": "alert(1)" } }];
  assert.equal(parseNotebook(formatNotebook({ ...CELL, outputs })), null);
  const notebook = { nbformat: 4, nbformat_minor: 5, cells: [], metadata: { widgets: {}, hasim: {} } };
  assert.deepEqual(parseNotebook(JSON.stringify(notebook))?.metadata, { hasim: {} });
});

test("an edited lesson is a copy, but another lesson or language is not", () => {
  const lesson = readLesson("en/01-failover");
  assert.ok(isCopyOf({ ...lesson, cells: lesson.cells.slice(0, -3) }, lesson));
  for (const name of ["ja/01-failover", "en/07-quorum"]) assert.ok(!isCopyOf(readLesson(name), lesson), name);
});
