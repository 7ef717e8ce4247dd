import assert from "node:assert/strict";
import { test } from "node:test";

import { locateCursor } from "../../hasim/lab/static/plot_panel.js";
import { shortenLogLine } from "../../hasim/views/static/caption.js";
import { collectSlots, fillSlots, listEvents, locateFrame } from "../../hasim/views/static/steps.js";

const [vip, ping] = [{ id: "vip", position: 0 }, { id: "ping", position: 1 }];
const createFrame = (...resources) => ({ nodes: [{ name: "node1", resources }], fencing: [] });

test("an event without its own state shows the state of its frame", () => {
  const frames = [{ ...createFrame(vip), events: [{ text: "first", ...createFrame() }, { text: "second" }] }, { events: [{ text: "third" }] }];
  assert.deepEqual(listEvents(frames).slice(0, 2).map(({ text, nodes }) => [text, nodes[0].resources]), [["first", []], ["second", [vip]]]);
  assert.deepEqual([locateFrame(frames, 0), locateFrame(frames, 1)], [1, 2]);
});

test("a resource that arrives later has a vacant slot in configuration order", () => {
  const [before, after] = [createFrame(ping), createFrame(vip, ping)], slots = collectSlots([before, after]);
  assert.deepEqual(fillSlots(before.nodes[0], slots), [{ ...vip, isVacant: true }, ping]);
  assert.deepEqual(fillSlots(after.nodes[0], slots), [vip, ping]);
  assert.deepEqual(fillSlots(before.nodes[0], null), [ping]);
});

test("a shortened log line keeps its time, sender and message", () => {
  const line = "May 03 09:00:05 node1 pacemaker-attrd[1209]:  notice: Setting pingd[node1]: 1000 -> 0 | from node1";
  assert.equal(shortenLogLine(line), "09:00:05 node1 pacemaker-attrd: Setting pingd[node1]: 1000 -> 0");
});

test("the time cursor is placed on the axis of a centered image, and hidden outside it", () => {
  const axis = { start: 10, end: 20, left: 0.5, right: 1, top: 0.25, bottom: 0.75 }, box = { left: 0, top: 0, width: 600, height: 200 };
  assert.deepEqual(locateCursor(axis, 15, box, 2), { left: 400, top: 50, height: 100 });
  assert.equal(locateCursor(axis, 9, box, 2), null);
});
