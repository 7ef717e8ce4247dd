import assert from "node:assert/strict";
import { test } from "node:test";

import { splitCode } from "../src/extension/inline_code";

const listUnbroken = (text: string) => splitCode(text).filter((_, index) => index % 2);

test("short code stays on one line", () => {
  assert.deepEqual(listUnbroken("crm_mon -1 -r"), ["crm_mon -1 -r"]);
});

test("long code wraps, but not inside an option", () => {
  const command = "crm_resource --force-start -r web -N node1";
  assert.deepEqual(listUnbroken(command), ["--force-start", "-r", "-N"]);
  assert.equal(splitCode(command).join(""), command);
});
