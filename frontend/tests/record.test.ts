import assert from "node:assert/strict";
import { test } from "node:test";

import { mergeRecords } from "../src/extension/record";

const createRecord = (value: string) => ({
  version: 1,
  sessions: { a: value },
  attempts: { b: value },
  answers: { c: value },
});

test("a change replaces a session, but not an attempt or an answer", () => {
  assert.deepEqual(mergeRecords(createRecord("first"), createRecord("second")), {
    ...createRecord("first"),
    sessions: { a: "second" },
  });
});

test("the first change becomes the record", () => {
  assert.deepEqual(mergeRecords(undefined, createRecord("first")), createRecord("first"));
});
