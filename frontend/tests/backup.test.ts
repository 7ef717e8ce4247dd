import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { strToU8, zipSync } from "fflate";
import { readSavedFile, writeArchive } from "../src/extension/backup_archive";
import {
  compareCopies,
  DELETED_CELLS_KEY,
  findReplacedCells,
  includesWork,
  isCopyOf,
  parseNotebook,
  removeWork,
  restoreWork,
} from "../src/extension/backup_content";

const formatNotebook = (cell: unknown) =>
  JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: {}, cells: [cell] });
const CELL = { cell_type: "code", source: "", metadata: {}, outputs: [] };

function readLesson(name: string) {
  const notebook = parseNotebook(readFileSync(`../notebooks/${name}.ipynb`, "utf8"));
  assert.ok(notebook);
  return notebook;
}

test("restoring removed work keeps the edits made since, and trusts no output more than before", () => {
  const outputs = [{ output_type: "stream", name: "stdout", text: "done" }];
  const cells = ["first", "own", "edited", "dropped"].map((id) => ({ ...CELL, id, source: id, outputs }));
  const metadata = { hasim_record: { changes: { a: 1 } } };
  const saved = { nbformat: 4, nbformat_minor: 5, metadata: { ...metadata, [DELETED_CELLS_KEY]: ["own"] }, cells };
  const [first, edited] = removeWork({ ...saved, metadata }, ["own"]).cells;
  const later = [
    { ...first, metadata: { trusted: true } },
    { ...edited, source: "new" },
    { ...CELL, id: "added" },
  ];
  const restored = restoreWork({ ...saved, metadata: {}, cells: later }, saved);
  assert.deepEqual(restored.metadata, metadata);
  assert.equal(restored.cells[0].metadata.trusted, false);
  const describe = (cell: Record<string, unknown>) => [cell.id, cell.source, cell.outputs];
  assert.deepEqual(restored.cells.map(describe), [
    ["first", "first", outputs],
    ["own", "own", outputs],
    ["edited", "new", []],
    ["added", "", []],
  ]);
});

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

test("a notebook includes the work of its earlier versions only", () => {
  const create = (changes?: object) => ({ metadata: { hasim_record: { changes } } }) as never;
  const others = [{ a: 2 }, { a: 1, b: 1 }, { a: 3 }, { c: 1 }, undefined];
  const results = others.map((changes) => includesWork(create({ a: 2, b: 1 }), create(changes)));
  assert.deepEqual(results, [true, true, false, false, false]);
});

test("a saved notebook replaces a copy only if it has all of its work, and no cell is lost", () => {
  const create = (changes?: object, source = "") =>
    ({ metadata: changes ? { hasim_record: { changes } } : {}, cells: [{ ...CELL, source }] }) as never;
  const copies = [undefined, { a: 1 }, { a: 2 }, { a: 3 }, { a: 1, b: 1 }].map((changes) => create(changes));
  const compare = (saved: never) => copies.map((copy) => compareCopies(saved, copy));
  assert.deepEqual(compare(create({ a: 2 })), ["replace", "replace", "present", "present", "separate"]);
  assert.deepEqual(compare(create({ a: 2 }, "notes")), ["replace", "replace", "replace", "separate", "separate"]);
  assert.equal(findReplacedCells(create({ a: 1 }, "notes"), create({ a: 2 }, "notes")), undefined);
  assert.deepEqual(findReplacedCells(create({ a: 1 }, "notes"), create({ a: 2 })), create(undefined, "notes"));
});

const NOTEBOOK = formatNotebook(CELL);
const readArchive = (data: Uint8Array<ArrayBuffer>) => readSavedFile(new File([data], "work.zip"));
const addEntry = (name: string, text: string) => zipSync({ "a.ipynb": strToU8(NOTEBOOK), [name]: strToU8(text) });

test("an archive has the paths and the contents that were written", async () => {
  const lesson = readFileSync("../notebooks/ja/01-failover.ipynb", "utf8");
  const texts = new Map([
    ["ja/01-failover.ipynb", lesson],
    ["課題 1.ipynb", NOTEBOOK],
  ]);
  const expected = [...texts].map(([path, text]) => ({ path, content: parseNotebook(text) }));
  assert.deepEqual(await readArchive(writeArchive(texts)), expected);
});

test("an archive is rejected wherever it is cut off, and if any notebook in it is damaged", async () => {
  const data = addEntry("b.ipynb", NOTEBOOK);
  for (let length = 0; length < data.length; length++)
    await assert.rejects(readArchive(data.slice(0, length)), { reason: "wrongFile" }, `${length} bytes`);
  await assert.rejects(readArchive(addEntry("b.ipynb", NOTEBOOK.slice(0, -1))), { reason: "wrongFile" });
});

test("an archive with a path outside its folder is rejected", async () => {
  for (const name of ["../b.ipynb", "a/../../b.txt", "/b.ipynb", "..\\b.ipynb", "\\b.ipynb", "C:b.ipynb"])
    await assert.rejects(readArchive(addEntry(name, NOTEBOOK)), { reason: "escapingFile" }, name);
});

test("a name is rejected if it has too many bytes", async () => {
  await readArchive(addEntry(`${"a".repeat(150)}/${"b".repeat(150)}.ipynb`, NOTEBOOK));
  for (const stem of ["b".repeat(250), "課".repeat(90)])
    await assert.rejects(readArchive(addEntry(`${stem}.ipynb`, NOTEBOOK)), { reason: "longName" }, stem);
});

test("a large notebook is rejected, whatever size its archive declares", async () => {
  const text = NOTEBOOK + " ".repeat(16 * 2 ** 20);
  await assert.rejects(readSavedFile(new File([text], "a.ipynb")), { reason: "largeFile" });
  const data = zipSync({ "a.ipynb": strToU8(text) });
  const view = new DataView(data.buffer);
  for (let offset = 0; offset <= data.length - 4; offset++)
    if (view.getUint32(offset, true) === text.length) view.setUint32(offset, NOTEBOOK.length, true);
  await assert.rejects(readArchive(data), { reason: "largeFile" });
});
