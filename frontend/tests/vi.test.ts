import assert from "node:assert/strict";
import { test } from "node:test";

import { findMatch, runViCommand, VI_PATTERN, type ViState } from "../src/widgets/terminal/vi";

/** Run commands on a text in which "|" marks the cursor. In the result, "^" marks the cursor of insert mode. */
function edit(marked: string, commands: string): string {
  let state: ViState = { text: marked.replace("|", ""), cursor: marked.indexOf("|") };
  for (const command of commands.split(" ")) state = { ...state, ...runViCommand(command, state) };
  return state.text.slice(0, state.cursor) + (state.isInserting ? "^" : "|") + state.text.slice(state.cursor);
}

for (const [before, commands, after] of [
  ["|", "i", "^"],
  ["|", "dd", "|"],
  ["|a\n", "dd", "|"],
  ["a\n|b\n", "dd", "|a\n"],
  ["|a\nb\nc\n", "2dd", "|c\n"],
  ["a\nb\n|", "dd", "|a\n"],
  ["|a\n b\n", "G o", "a\n b\n^\n"],
  ["a\n |b", "O", "a\n^\n b"],
  ["|ab\n", "A", "ab^\n"],
  ["|ab\n", "a", "a^b\n"],
  ["  a|b", "I", "  ^ab"],
  ["ab|c\nd\n", "j", "abc\n|d\n"],
  ["|ab\ncd", "9l", "a|b\ncd"],
  ["ab\n|cd", "h", "ab\n|cd"],
  ["a\nb\n|c", "2G", "a\n|b\nc"],
  ["a|b\nc", "5x", "|a\nc"],
  ["a|bc\nd", "D", "|a\nd"],
  ["|a\nb\n", "dd p", "b\n|a\n"],
  ["|a\nb\n", "yy G P", "a\n|a\nb\n"],
  ["|a\n", "p", "|a\n"],
])
  test(`${commands} changes ${JSON.stringify(before)} to ${JSON.stringify(after)}`, () =>
    assert.equal(edit(before, commands), after));

test("an unknown command is rejected", () => assert.equal(runViCommand("dw", { text: "a b", cursor: 0 }), null));

test("a search finds the nearest match and wraps around", () => {
  const text = "a+b x\na+b y\n";
  assert.equal(findMatch("a+b", true, { text, cursor: 0 }), 6);
  assert.equal(findMatch("a+b", true, { text, cursor: 6 }), 0);
  assert.equal(findMatch("b .$", false, { text, cursor: 8 }), 2);
  assert.equal(findMatch("^a", false, { text, cursor: 0 }), 6);
  assert.equal(findMatch("z", true, { text, cursor: 0 }), -1);
});

test("only simple search patterns are accepted", () => {
  const patterns = ["^group web$", "10.0", "", "a*", "[a", "a\\|b"];
  assert.deepEqual(
    patterns.filter((pattern) => VI_PATTERN.test(pattern)),
    ["^group web$", "10.0"],
  );
});
