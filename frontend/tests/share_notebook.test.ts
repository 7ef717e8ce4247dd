import assert from "node:assert/strict";
import { test } from "node:test";
import { classifyCode } from "../src/extension/cell_kinds";
import { buildSharedNotebook, readEdition } from "../src/extension/share_notebook";
import type { CellMetadata } from "../src/generated/messages";

const ENCODED = "hasim1.IxR8eLSipHXcTocEvzEw-AE.8_Fx9A";
const build = (hasim: string) => buildSharedNotebook(new URLSearchParams({ hasim }), "id");

test("a link becomes a set-up cell", () => {
  const cell = build(ENCODED)?.cells[1];
  const source = String(cell?.source);
  assert.ok(source.includes(ENCODED));
  assert.equal(classifyCode(source, cell?.metadata.hasim as unknown as CellMetadata), "setup");
});

test("every truncation is rejected", () => {
  for (let length = 0; length < ENCODED.length; length++) assert.equal(build(ENCODED.slice(0, length)), null);
});

test("code, file names and oversized links are rejected", () => {
  const values = [
    `${ENCODED}");exit("`,
    `");exit("${ENCODED}`,
    `${ENCODED}\n`,
    "a.jsonl",
    `hasim1.${"a".repeat(8000)}.aaaaaa`,
  ];
  for (const value of values) assert.equal(build(value), null);
});

test("the edition cannot name another folder", () => {
  assert.equal(readEdition(new URLSearchParams({ edition: "ja-pcs" })), "ja-pcs");
  assert.equal(readEdition(new URLSearchParams({ edition: "ja/../.." })), "en");
});
