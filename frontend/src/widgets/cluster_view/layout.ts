// Chooses the diagram's grid and scale from the viewport and the configuration. This module does not access the DOM.

import type { InventoryData, NodeData, SceneData } from "../../generated/messages";

export interface Layout {
  /** Resources are drawn as rows with icons, as pills side by side, or as squares. */
  density: "full" | "compact" | "minimal";
  /** The font size in pixels. */
  size: number;
  columns: number;
  /** The lines of text that are reserved for the votes of a partition. */
  voteLines: number;
}

/** The viewport and the range of font sizes, in pixels. */
export type Room = { width: number; height: number; minSize: number; maxSize: number };

const MIN_FONT_SIZE_PX = 11;
const DEFAULT_FONT_SIZE_PX = 15;
const FONT_SIZE_STEP_PX = 0.5;
const MINIMAL_FONT_RATIO = 0.8;
const LARGE_MODE_LINES = 36; // lines of text per window height, which gives 20 px at 720 px
const MAX_SINGLE_ROW_NODES = 5;
const MIN_SINGLE_ROW_CARD_WIDTH_PX = 100;
const CARD_ASPECT_RATIO = 2;
/** Every card has room for this many resources, even if an even spread would give it fewer. */
const MIN_RESERVED_RESOURCES = 6;
const MIN_FACT_LINES = 3;

// These lengths follow diagram.css.
const MIN_WIDTH_EM = 35;
const MARGIN_ROWS_EM = 7.3; // the client, the devices, and their wires
const CARD_GAP_EM = 1.2;
const LINE_EM = 1.2;
const HEADER_EM = 2;
const RESOURCE_ROW_EM = 1.7;
const PILL_ROW_EM = 1.5;
const CHARACTER_EM = 0.6;
const NARROW_CARD_EM = 12;
const VOTES_WIDTH_EM = 30;
const MIN_FULL_CARD_EM = 9;

/** Return the nodes that have their own card. A guest node is drawn inside the card of its host. */
export const listTopLevelNodes = (frame: SceneData) => frame.nodes.filter((node) => !node.host);

/** Return whether the nodes form a grid, instead of a pair with links in between. */
export const usesGrid = (frame: SceneData) => listTopLevelNodes(frame).length > 2;

/** Return the index of a node's partition, or -1. `partitions` is null if the network is unknown. */
export const findPartition = (frame: SceneData, name: string) =>
  frame.partitions?.findIndex(({ nodes }) => nodes.includes(name)) ?? -1;

export const isSplit = (frame: SceneData) => (frame.partitions?.length ?? 0) > 1;

/** Return the first and last position of each run of adjacent cards that belong to the named nodes. */
export function listRuns(frame: SceneData, names: string[]): [first: number, last: number][] {
  const runs: [number, number][] = [];
  for (const [position, { name }] of listTopLevelNodes(frame).entries()) {
    if (!names.includes(name)) continue;
    const run = runs.at(-1);
    if (run?.[1] === position - 1) run[1] = position;
    else runs.push([position, position]);
  }
  return runs;
}

/** Return the notes that several resources of a node have, each with their IDs. A crowded card shows such a note once. */
export function findSharedNotes({ resources }: NodeData): Map<string, string[]> {
  const notes = new Map<string, string[]>();
  for (const { id, note, state, is_helper: isHelper } of resources)
    if (note && !isHelper && state !== "dead") notes.set(note, [...(notes.get(note) ?? []), id]);
  return new Map([...notes].filter(([, ids]) => ids.length > 1));
}

/** Return the number of grid columns for `count` cards in a viewport of the given size. */
export function countColumns(count: number, width: number, height: number) {
  const fitsInOneRow = count <= 2 || (count <= MAX_SINGLE_ROW_NODES && width >= count * MIN_SINGLE_ROW_CARD_WIDTH_PX);
  const rows = fitsInOneRow ? 1 : Math.round(Math.sqrt((count * CARD_ASPECT_RATIO * height) / width)) || 1;
  return Math.ceil(count / rows) || 1;
}

/** Return the range of font sizes. A projector has only one, so that a new resource does not move the cards. */
export function getFontSizes(isLargeMode: boolean, windowHeight: number) {
  if (!isLargeMode) return { minSize: MIN_FONT_SIZE_PX, maxSize: DEFAULT_FONT_SIZE_PX };
  const size = Math.max(MIN_FONT_SIZE_PX, Math.round(windowHeight / LARGE_MODE_LINES));
  return { minSize: size, maxSize: size };
}

/** Return the height in em that the resources need on a card of the given width, after another node has failed. */
function estimateResourceHeight(inventory: InventoryData, nodeCount: number, density: string, cardWidth: number) {
  const { resources, group_count: groupCount } = inventory;
  const share = Math.max(MIN_RESERVED_RESOURCES, Math.ceil(resources.length / Math.max(1, nodeCount - 1)));
  const widths = resources.slice(0, share).map((id) => id.length * CHARACTER_EM + 1);
  const labelHeight = Math.min(groupCount, share / 2) * LINE_EM;
  if (density === "full") {
    const isWideEnough = cardWidth >= Math.max(MIN_FULL_CARD_EM, ...widths.map((width) => width + 3));
    return isWideEnough ? widths.length * RESOURCE_ROW_EM + labelHeight : Infinity;
  }
  const totalWidth = widths.reduce((sum, width) => sum + width, 0);
  return Math.ceil(totalWidth / cardWidth) * PILL_ROW_EM + labelHeight;
}

/** Return the most detailed and largest layout in which the cards have room for their resources and for a few facts. */
export function chooseLayout(inventory: InventoryData, nodeCount: number, room: Room): Layout {
  const { width, height, minSize, maxSize } = room;
  const columns = countColumns(nodeCount, width, height);
  const rows = Math.ceil(nodeCount / columns) || 1;
  const largest = Math.max(minSize, Math.min(maxSize, Math.floor(width / MIN_WIDTH_EM)));

  function tryLayout(density: Layout["density"], size: number, factLines: number): Layout | null {
    const cardWidth = width / size / columns - CARD_GAP_EM;
    const isNarrow = rows === 1 && cardWidth < NARROW_CARD_EM;
    const voteLines = isNarrow ? Math.min(4, Math.ceil(VOTES_WIDTH_EM / cardWidth)) : 2;
    const cardHeight = (height / size - MARGIN_ROWS_EM - voteLines * LINE_EM) / rows;
    const factHeight = factLines && (factLines + Number(isNarrow)) * LINE_EM;
    const needed = HEADER_EM + factHeight + estimateResourceHeight(inventory, nodeCount, density, cardWidth);
    return needed <= cardHeight ? { density, size, columns, voteLines } : null;
  }

  for (let size = largest; size >= minSize; size -= FONT_SIZE_STEP_PX) {
    const layout = tryLayout("full", size, MIN_FACT_LINES);
    if (layout) return layout;
  }
  // At the smallest size, names matter more than the room for facts.
  const minimal: Layout = { density: "minimal", size: MINIMAL_FONT_RATIO * minSize, columns, voteLines: 2 };
  return tryLayout("compact", minSize, 0) ?? minimal;
}
