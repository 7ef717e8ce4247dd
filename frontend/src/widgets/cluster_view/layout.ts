// Chooses the diagram's grid and scale. This module does not access the DOM.

import type { SceneData } from "../../generated/messages";

/** An index into DENSITIES and a font size in pixels. */
export type Scale = { density: number; size: number };
type TryScale = (scale: Scale) => boolean;

/** The levels of detail, from highest to lowest. `minFontRatio` is a fraction of the smallest legible font size. */
export const DENSITIES = [
  { name: "full", minFontRatio: 1 },
  { name: "compact", minFontRatio: 1 },
  { name: "minimal", minFontRatio: 0.4 },
];
const MIN_FONT_SIZE_PX = 11;
const DEFAULT_FONT_SIZE_PX = 15;
const FONT_SIZE_TOLERANCE_PX = 0.5;
const LARGE_MODE_LINES = 18; // lines of text per window height
const MAX_SINGLE_ROW_NODES = 5;
const MIN_SINGLE_ROW_CARD_WIDTH_PX = 100;
const CARD_ASPECT_RATIO = 2;

/** Return the nodes that have their own card. A guest node is drawn inside the card of its host. */
export const listTopLevelNodes = (frame: SceneData) => frame.nodes.filter((node) => !node.host);

/** Return whether the nodes form a grid above a network overview, instead of a pair with links in between. */
export const usesGrid = (frame: SceneData) => listTopLevelNodes(frame).length > 2;

/** Return the index of a node's partition, or -1. `partitions` is null if the network is unknown. */
export const findPartition = (frame: SceneData, name: string) =>
  frame.partitions?.findIndex(({ nodes }) => nodes.includes(name)) ?? -1;

/** Return the number of grid columns for `count` cards in a viewport of the given size. */
export function countColumns(count: number, width: number, height: number) {
  const fitsInOneRow = count <= MAX_SINGLE_ROW_NODES && width >= count * MIN_SINGLE_ROW_CARD_WIDTH_PX;
  const rows = fitsInOneRow ? 1 : Math.round(Math.sqrt((count * CARD_ASPECT_RATIO * height) / width)) || 1;
  return Math.ceil(count / rows) || 1;
}

export const getMaxFontSize = (isLargeMode: boolean, windowHeight: number) =>
  isLargeMode ? Math.round(windowHeight / LARGE_MODE_LINES) : DEFAULT_FONT_SIZE_PX;

export const getMinFontSize = (density: number, maxSize: number) =>
  DENSITIES[density].minFontRatio * Math.max(MIN_FONT_SIZE_PX, maxSize / 2); // 20 px on a projector with 720 lines

/**
 * Return the most detailed and largest scale that fits and does not exceed `limit`, or else the smallest scale.
 * `tryScale` applies a scale and returns whether the diagram fits. Its last call receives the returned scale.
 */
export function findScale(tryScale: TryScale, limit: Scale, maxSize: number): Scale {
  if (tryScale(limit)) return limit;
  const reduced = { ...limit, size: 0.95 * limit.size }; // usually enough for the next frame
  if (reduced.size >= getMinFontSize(limit.density, maxSize) && tryScale(reduced)) return reduced;
  for (let { density, size: high } = limit; ; density++, high = maxSize) {
    let low = getMinFontSize(density, maxSize);
    if (!tryScale({ density, size: low }) && density < DENSITIES.length - 1) continue;
    while (high - low > FONT_SIZE_TOLERANCE_PX) {
      const size = (low + high) / 2;
      if (tryScale({ density, size })) low = size;
      else high = size;
    }
    tryScale({ density, size: low });
    return { density, size: low };
  }
}

/** Return whether the diagram would also fit with more detail or with a noticeably larger font. */
export function canEnlarge(tryScale: TryScale, { density, size }: Scale, maxSize: number) {
  return (
    (density > 0 && tryScale({ density: density - 1, size: getMinFontSize(density - 1, maxSize) })) ||
    (size < maxSize && tryScale({ density, size: Math.min(1.1 * size, maxSize) }))
  );
}
