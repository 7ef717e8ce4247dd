// The events of an animation, and the space that its frames share. This module does not access the DOM.

import { usesGrid } from "./layout.js";

/** Return the events of all frames as complete frames. An event without its own state shows the state of its frame. */
export const listEvents = (frames) => frames.flatMap(({ events = [], ...frame }) => events.map((event) => ({ ...frame, ...event })));

/** Return the position in `listEvents` of the last event that a frame shows. */
export const locateFrame = (frames, index) => Math.max(0, listEvents(frames.slice(0, index + 1)).length - 1);

/** Return whether a fencing operation is drawn as an arrow above the cards instead of through its device. */
export const needsFenceArrow = (frame) => frame.fencing.some(({ via }) => !via || usesGrid(frame));

/** Return the resources that each node has in any of the frames, and whether any frame has a fencing arrow. */
export function collectSlots(frames) {
  const drawn = frames.filter((frame) => frame.nodes), resources = {};
  for (const node of drawn.flatMap((frame) => frame.nodes))
    for (const resource of node.resources) resources[node.name] = { ...resources[node.name], [resource.id]: resource };
  return { resources, hasFenceArrow: drawn.some(needsFenceArrow) };
}

/** Return a node's resources and, marked `isVacant`, those that it has only in other frames, in configuration order. */
export function fillSlots(node, slots) {
  const present = new Set(node.resources.map(({ id }) => id));
  const vacant = Object.values(slots?.resources[node.name] ?? {}).filter(({ id }) => !present.has(id));
  return [...node.resources, ...vacant.map((resource) => ({ ...resource, isVacant: true }))].sort((a, b) => a.position - b.position);
}
