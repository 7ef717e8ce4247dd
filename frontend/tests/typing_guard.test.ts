import assert from "node:assert/strict";
import { test } from "node:test";
import { TypingGuard } from "../src/widgets/typing_guard";

/** Return the keys that may activate a control. */
function listActivations(keys: string[], guard = new TypingGuard()): string[] {
  return keys.filter((key) => !guard.press(key) && [" ", "Enter"].includes(key));
}

test("no space or Enter of typed commands activates a control", () => {
  assert.deepEqual(listActivations([..."crm  status ", "Backspace", "Enter", "Enter", "Shift", "L", "Enter"]), []);
});

test("Space and Enter activate a control before typing, and after navigating", () => {
  assert.deepEqual(listActivations([" ", "Enter", ..."ls", "Tab", "Enter", "x", "ArrowDown", " "]), [
    " ",
    "Enter",
    "Enter",
    " ",
  ]);
});

test("shortcuts are not typed text, unless they are part of a word", () => {
  for (const [text, activations] of [
    ["u1", ["Enter"]],
    ["node1", []],
  ] as const) {
    const guard = new TypingGuard();
    listActivations([...text], guard);
    guard.acceptShortcuts(["n", "e", "u", "1"]);
    assert.deepEqual(listActivations(["Enter"], guard), activations);
  }
});
