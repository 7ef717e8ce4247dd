import assert from "node:assert/strict";
import { test } from "node:test";

import { splitText } from "../src/unbroken";

const listUnbroken = (text: string) => splitText(text).filter((_, index) => index % 2);

test("a sign stays with its number, and a dash with its option", () => {
  assert.deepEqual(listUnbroken("We add -INFINITY, -100 (+∞) and --ban."), ["-INFINITY", "-100", "+∞", "--ban"]);
  assert.deepEqual(listUnbroken("スコアに-INFINITYを加算"), ["-INFINITY"]);
});

test("a number stays with its unit", () => {
  assert.deepEqual(listUnbroken("down 1.5 s, for 10 seconds, 停止 7.1 秒"), ["1.5 s", "10 seconds", "7.1 秒"]);
});

test("other text may wrap as before", () => {
  const text = "cli-ban-web-on-node2 has 2 stops - node1 s";
  assert.deepEqual(splitText(text), [text]);
});
