// The events of an animation, and the space that its frames share. This module does not access the DOM.

import type {
  AnimationData,
  FactData,
  FencingData,
  FrameData,
  InstanceData,
  NodeData,
  PresentData,
  SceneData,
  SceneEventData,
} from "../../generated/messages";
import type { Seek } from "../moment";

export interface Slots {
  /** The resources by node name and ID. */
  resources: Record<string, Record<string, InstanceData>>;
}

/** Return the events of all frames as complete frames. An event without its own state shows the state of its frame. */
export const listEvents = (frames: FrameData[]): SceneEventData[] =>
  frames.flatMap(({ events, ...frame }) => events.map((event) => ({ ...frame, ...event })));

/** Return the position in `listEvents` of the last event that a frame shows. */
export const locateFrame = (frames: FrameData[], index: number) =>
  Math.max(0, listEvents(frames.slice(0, index + 1)).length - 1);

/** Return the position to show, or the request for the kernel if the wanted event belongs to another step. */
export function resolveSeek(
  wanted: Seek,
  position: number,
  events: { time: number }[],
  { has_earlier, later_time }: Pick<AnimationData, "has_earlier" | "later_time">,
): number | Seek {
  if ("to" in wanted) return wanted.to === "first" ? 0 : events.length;
  let target: number;
  if ("time" in wanted) {
    if (later_time !== null && wanted.time > later_time) return wanted;
    target = events.filter(({ time }) => time <= wanted.time).length - 1;
  } else {
    target = position + wanted.offset;
    if (later_time !== null && position === events.length) return { time: Number.MAX_SAFE_INTEGER };
    if (later_time !== null && target === events.length) return wanted;
  }
  if (target < 0) return has_earlier ? wanted : 0;
  return target > events.length ? 0 : target; // Next at the result starts over
}

/** Return the animation with its last frame at the time of the running clock, unless `present` belongs to another one. */
export function applyPresent<Data extends Pick<AnimationData, "number" | "frames">>(
  data: Data,
  present: PresentData | null,
): Data {
  const last = data.frames.at(-1);
  if (!last || !present || present.number !== data.number || present.frame.time < last.time) return data;
  return { ...data, frames: [...data.frames.slice(0, -1), { ...last, ...present.frame }] };
}

/** Return the result of a step with who fenced the `rebooted` nodes, which its state no longer says once they have rejoined. */
export function recallFencing(result: SceneData, events: SceneData[], rebooted: string[]): SceneData {
  const [fencing, facts] = [[...result.fencing], { ...result.facts }];
  const isFence = ({ icon }: FactData) => icon === "fence";
  for (const node of rebooted) {
    const isDone = ({ target, phase }: FencingData) => target === node && phase === "done";
    const scene = events.findLast((event) => event.fencing.some(isDone));
    if (!scene || facts[node]?.some(isFence)) continue;
    fencing.push(...scene.fencing.filter(isDone));
    facts[node] = [...(facts[node] ?? []), ...scene.facts[node].filter(isFence)];
  }
  return { ...result, fencing, facts };
}

/** Return whether a node has a resource that it did not have before. */
export function hasArrivals(before: SceneData, after: SceneData): boolean {
  const { resources } = collectSlots([before]);
  return after.nodes.some((node) => node.resources.some(({ id }) => !resources[node.name]?.[id]));
}

/** Return the resources that each node has in any of the frames. */
export function collectSlots(frames: SceneData[]): Slots {
  const resources: Slots["resources"] = {};
  for (const node of frames.flatMap((frame) => frame.nodes))
    for (const resource of node.resources) resources[node.name] = { ...resources[node.name], [resource.id]: resource };
  return { resources };
}

/** Return a node's resources and, marked `isVacant`, those that it has only in other frames, in configuration order. */
export function fillSlots(node: NodeData, slots: Slots | null): (InstanceData & { isVacant?: boolean })[] {
  const present = new Set(node.resources.map(({ id }) => id));
  const vacant = Object.values(slots?.resources[node.name] ?? {}).filter(({ id }) => !present.has(id));
  return [...node.resources, ...vacant.map((resource) => ({ ...resource, isVacant: true }))].sort(
    (a, b) => a.position - b.position,
  );
}
