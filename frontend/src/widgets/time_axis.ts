// The time axis of the timeline, which is linear only between consecutive events. This module does not access the DOM.

import type { TimeAxis } from "../generated/messages";

/** Return the simulated seconds at a fraction of the width, or those of the nearest edge. */
export function findTime({ times, positions }: Pick<TimeAxis, "times" | "positions">, position: number): number {
  const index = positions.findIndex((each) => each > position);
  if (index <= 0) return times[index ? times.length - 1 : 0];
  const fraction = (position - positions[index - 1]) / (positions[index] - positions[index - 1]);
  return times[index - 1] + fraction * (times[index] - times[index - 1]);
}
