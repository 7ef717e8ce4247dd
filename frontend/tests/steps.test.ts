import assert from "node:assert/strict";
import { test } from "node:test";
import type { InstanceData } from "../src/generated/messages";
import { shortenLogLine } from "../src/widgets/cluster_view/caption";
import {
  applyPresent,
  collectSlots,
  fillSlots,
  hasArrivals,
  listEvents,
  locateFrame,
  recallFencing,
  resolveSeek,
} from "../src/widgets/cluster_view/steps";
import { createFrame, createInstance, createNode } from "./factories";

const [vip, ping] = ["vip", "ping"].map(createInstance);
const createScene = (...resources: InstanceData[]) => createFrame({ nodes: [createNode("node1", resources)] });
const createEvent = (text: string) => ({ text, time: 0, clock: "", log: "", messages: [] });

test("the present state replaces only an earlier frame of its own animation, in a copy", () => {
  const data = { number: 2, frames: [createFrame({ time: 5 })] };
  const getTime = (number: number, time: number) =>
    applyPresent(data, { number, frame: createFrame({ time }) }).frames[0].time;
  assert.deepEqual([getTime(2, 9), getTime(1, 9), getTime(3, 9), getTime(2, 4)], [9, 5, 5, 5]);
  assert.equal(applyPresent(data, null).frames[0].time, 5);
});

test("an event without its own state shows the state of its frame", () => {
  const frames = [
    { ...createScene(vip), events: [{ ...createScene(), ...createEvent("first") }, createEvent("second")] },
    createFrame({ events: [createEvent("third")] }),
  ];
  assert.deepEqual(
    listEvents(frames)
      .slice(0, 2)
      .map(({ text, nodes }) => [text, nodes[0].resources]),
    [
      ["first", []],
      ["second", [vip]],
    ],
  );
  assert.deepEqual([locateFrame(frames, 0), locateFrame(frames, 1)], [1, 2]);
});

test("a resource that arrives later has a vacant slot in configuration order", () => {
  const [before, after] = [createScene(ping), createScene(vip, ping)];
  const slots = collectSlots([before, after]);
  assert.deepEqual(fillSlots(before.nodes[0], slots), [{ ...vip, isVacant: true }, ping]);
  assert.deepEqual(fillSlots(after.nodes[0], slots), [vip, ping]);
  assert.deepEqual(fillSlots(before.nodes[0], null), [ping]);
});

test("only a resource that is new on a node can move into place", () => {
  const [one, both] = [createScene(ping), createScene(vip, ping)];
  assert.deepEqual([hasArrivals(one, both), hasArrivals(both, one), hasArrivals(one, one)], [true, false, false]);
});

test("a shortened log line keeps its time, sender and message", () => {
  const line = "May 03 09:00:05 node1 pacemaker-attrd[1209]:  notice: Setting pingd[node1]: 1000 -> 0 | from node1";
  assert.equal(shortenLogLine(line), "09:00:05 node1 pacemaker-attrd: Setting pingd[node1]: 1000 -> 0");
});

test("a seek stays in the page unless it leaves the events that the page has", () => {
  const events = [{ time: 10 }, { time: 20 }];
  const [only, middle] = [
    { has_earlier: false, later_time: null },
    { has_earlier: true, later_time: 30 },
  ];
  assert.deepEqual(
    [5, 19, 99].map((time) => resolveSeek({ time }, 2, events, only)),
    [0, 0, 1],
  );
  assert.deepEqual(
    [0, 1, 2].map((position) => resolveSeek({ offset: 1 }, position, events, only)),
    [1, 2, 0],
  );
  assert.deepEqual(
    [5, 25, 31].map((time) => resolveSeek({ time }, 0, events, middle)),
    [{ time: 5 }, 1, { time: 31 }],
  );
  assert.deepEqual(resolveSeek({ offset: -1 }, 0, events, middle), { offset: -1 });
  assert.deepEqual(resolveSeek({ offset: 1 }, 1, events, middle), { offset: 1 });
});

test("the result of a step says who fenced a node that has rejoined", () => {
  const fencing = [{ origin: "node1", target: "node2", phase: "done", request: "" }];
  const facts = { node2: [{ icon: "fence", tone: "error", text: "fenced by node1", countdown: null }] };
  const [fenced, rejoined] = [createFrame({ fencing, facts }), createFrame({})];
  assert.deepEqual(recallFencing(rejoined, [fenced, rejoined], ["node2"]), fenced);
  assert.deepEqual(recallFencing(fenced, [fenced], ["node2"]), fenced);
  assert.deepEqual(recallFencing(rejoined, [fenced, rejoined], ["node1"]), rejoined);
});
