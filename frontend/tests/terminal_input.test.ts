import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";

import type { TerminalLine, TerminalMessage, TerminalState } from "../src/generated/messages";
import { TerminalInput } from "../src/widgets/terminal/input";
import { editLine } from "../src/widgets/terminal/line_editing";
import { FIRST_RETRY_MS } from "../src/widgets/terminal/request_queue";

const PROMPT: Partial<TerminalState> = { mode: "prompt", prompt: "# ", echo: true, history: ["ls"] };

function connect(context: TestContext, state: Partial<TerminalState> | null = PROMPT) {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const input = new TerminalInput();
  const sent: TerminalMessage[] = [];
  const view = { send: (message: TerminalMessage) => sent.push(message), draw: () => input.getDisplay() };
  input.attach(view, { state });
  const answer = (state = PROMPT, completion?: TerminalLine) =>
    input.receive({ state, reply: { id: sent.at(-1)?.id, completion } });
  const listSent = () => sent.map(({ request }) => ("text" in request ? request.text : request.type));
  return { input, view, sent, answer, listSent };
}

for (const [before, key, after] of [
  ["|", "Backspace", "|"],
  ["a|", "Delete", "a|"],
  ["a𠮷|b", "Backspace", "a|b"],
  ["|𠮷b", "ArrowRight", "𠮷|b"],
  ["a bc |d", "Ctrl+w", "a |d"],
  ["a|  bc d", "Alt+f", "a  bc| d"],
  ["a| ", "Alt+f", "a |"],
  ["a|b", "Ctrl+u", "|b"],
  ["a|b", "Ctrl+k", "a|"],
])
  test(`${key} changes "${before}" to "${after}"`, () => {
    const { line, cursor } = editLine({ line: before.replace("|", ""), cursor: before.indexOf("|") }, key);
    assert.equal(`${line.slice(0, cursor)}|${line.slice(cursor)}`, after);
  });

test("a line waits for the reply to the previous line, even with two views", (context) => {
  const { input, view, answer, listSent } = connect(context);
  input.attach({ ...view }, { state: PROMPT });
  input.insert("a\n");
  input.insert("b\n");
  input.receive({ state: PROMPT, reply: { id: "stale" } });
  assert.deepEqual(listSent(), ["a"]);
  answer();
  assert.deepEqual(listSent(), ["a", "b"]);
});

test("a request is repeated with the same ID until it is answered", (context) => {
  const { input, sent, answer } = connect(context);
  input.insert("a\n");
  context.mock.timers.tick(FIRST_RETRY_MS);
  answer();
  context.mock.timers.tick(100 * FIRST_RETRY_MS);
  assert.deepEqual(sent, [sent[0], sent[0]]);
});

test("a new view repeats the unanswered request and keeps the line", (context) => {
  const { input, view, sent } = connect(context);
  input.insert("a\nb");
  input.detach(view);
  input.attach(view, { state: PROMPT });
  assert.deepEqual(sent, [sent[0], sent[0]]);
  assert.equal(input.line, "b");
});

test("a line typed before the state arrives waits for the prompt", (context) => {
  const { input, listSent } = connect(context, null);
  input.press("ArrowUp");
  input.insert("a\n");
  assert.deepEqual(listSent(), []);
  input.receive({ state: PROMPT });
  assert.deepEqual(listSent(), ["a"]);
});

test("text typed during a completion follows the completed word", (context) => {
  const { input, answer, listSent } = connect(context);
  input.insert("crm_mo");
  input.press("Tab");
  input.insert("-1");
  input.press("Enter");
  answer(PROMPT, { line: "crm_mon ", cursor: 8 });
  assert.deepEqual(listSent(), ["complete", "crm_mon -1"]);
});

test("Ctrl+C discards the lines that wait for a running program", (context) => {
  const { input, answer, listSent } = connect(context, { mode: "running" });
  input.insert("a\n");
  input.press("Ctrl+c");
  answer();
  assert.deepEqual(listSent(), ["interrupt"]);
});

test("a password stays hidden when its prompt disappears", (context) => {
  const { input } = connect(context, { ...PROMPT, echo: false });
  input.insert("secret");
  assert.equal(input.getDisplay().line, "");
  input.receive({ state: PROMPT });
  assert.equal(input.getDisplay().line, "");
});

test("browsing the history keeps the unfinished line", (context) => {
  const { input } = connect(context);
  input.insert("a");
  input.press("ArrowUp");
  assert.equal(input.line, "ls");
  input.press("ArrowDown");
  assert.equal(input.line, "a");
});
