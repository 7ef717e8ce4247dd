import assert from "node:assert/strict";
import { test } from "node:test";

import { mergeRecords } from "../../hasim/lab/labextensions/hasim/page/record.js";

const createRecord = (value) => ({ version: 1, sessions: { a: value }, attempts: { b: value }, answers: { c: value } });

test("a change replaces a session, but not an attempt or an answer", () => {
  assert.deepEqual(mergeRecords(createRecord("first"), createRecord("second")), { ...createRecord("first"), sessions: { a: "second" } });
});

test("the first change becomes the record", () => {
  assert.deepEqual(mergeRecords(undefined, createRecord("first")), createRecord("first"));
});
