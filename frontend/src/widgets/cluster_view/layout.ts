// Chooses the diagram's grid and scale from the viewport and the configuration, so that no step moves the cards. The
// estimates only reserve room, and never cost a name. This module does not access the DOM.

import type { DeviceData, InventoryData, NodeData, SceneData } from "../../generated/messages";

export interface Layout {
  /** Resources are drawn as rows with icons, or as pills side by side. fit.ts goes further on the cards that need it. */
  density: "full" | "compact";
  /** Whether the cards also get the gaps around them, and the lines that are reserved for the votes. */
  isTight: boolean;
  /** The font size in pixels. */
  size: number;
  columns: number;
  /** The lines of text that are reserved for the votes of a partition. */
  voteLines: number;
  /** The height of a card, and of everything above and below the cards, in em. */
  cardHeight: number;
  marginHeight: number;
  rows: number;
  /** The number of characters that the name of a node can have on one line. */
  nameLength: number;
}

/** What a diagram needs room for. It follows the configuration, and not the state of the cluster. */
export interface Content extends InventoryData {
  nodeCount: number;
  hasClient: boolean;
  hasDeviceRow: boolean;
}

/** The largest viewport and the range of font sizes, in pixels. */
export type Room = { width: number; height: number; minSize: number; maxSize: number };

const MIN_FONT_SIZE_PX = 11;
const DEFAULT_FONT_SIZE_PX = 15;
const FONT_SIZE_STEP_PX = 0.5;
const LARGE_MODE_LINES = 36; // lines of text per window height, which gives 20 px at 720 px
const MAX_SINGLE_ROW_NODES = 5;
const MIN_SINGLE_ROW_CARD_WIDTH_PX = 100;
const CARD_ASPECT_RATIO = 2;
/** Every card has room for this many resources, even if an even spread would give it fewer. */
const MIN_RESERVED_RESOURCES = 6;
const MIN_FACT_LINES = 3;
/** Text is larger than the smallest size only if the plots gain this much more. */
const LARGER_TEXT_SLACK_EM = 1;
/** A card has room for two restrictions of this length after the resource's name, such as a threshold and a ban. */
const RESTRICTION_CHARACTERS = 30;
const MAX_NOTE_LINES = 5;
/** An empty cluster has room for one resource, so that its first one does not move the plots. */
const FIRST_SERVICE: InventoryData = { resources: ["service"], group_count: 0 };

// These lengths follow diagram.css.
const MIN_WIDTH_EM = 35;
const CLIENT_ROW_EM = 3.8; // with its wires
const DEVICE_ROW_EM = 3.5; // with its wires
const STOPPED_ROW_EM = 1.5;
const CARD_GAP_EM = 1.2;
const ROW_GAP_EM = 0.3;
const LINE_EM = 1.2;
const SMALL_TEXT_EM = 0.85;
const HEADER_EM = 2;
const RESOURCE_ROW_EM = 1.7;
const PILL_ROW_EM = 1.5;
const CHARACTER_EM = 0.6;
const NAME_CHARACTER_EM = 0.65; // in bold
const MIN_TITLE_SCALE = 0.7;
const NARROW_CARD_EM = 12;
const VOTES_WIDTH_EM = 30;
const MIN_FULL_CARD_EM = 9;

/** Return the nodes that have their own card. A guest node is drawn inside the card of its host. */
export const listTopLevelNodes = (frame: SceneData) => frame.nodes.filter((node) => !node.host);

/** Return whether the nodes form a grid, instead of a pair with links in between. */
export const usesGrid = (frame: SceneData) => listTopLevelNodes(frame).length > 2;

/** Return whether a device is drawn beside the client, instead of in the row below the nodes. */
export const isBesideClient = ({ icon }: DeviceData) => icon === "gateway";

/** Return what a frame needs room for. A cluster that is down has no inventory, and keeps its `previous` content. */
export function describeContent(frame: SceneData, previous?: Content): Content {
  const nodeCount = listTopLevelNodes(frame).length;
  if (!frame.inventory && previous?.nodeCount === nodeCount) return previous;
  const inventory = frame.inventory?.resources.length ? frame.inventory : FIRST_SERVICE;
  return { ...inventory, nodeCount, hasClient: !!frame.client, hasDeviceRow: !frame.devices.every(isBesideClient) };
}

/** Return labels of at most `length` characters for names that are longer, if leaving out what all names share achieves that. */
export function shortenNames(names: string[], length: number): string[] {
  const fit = (labels: string[]) => labels.every((label) => label.length <= length);
  if (names.length < 2 || fit(names)) return names;
  const hosts = names.map((name) => name.split(".")[0]);
  const labels = new Set(hosts).size === names.length ? hosts : names;
  if (fit(labels)) return labels;
  let shared = 0;
  while (labels.every((label) => shared < label.length - 1 && label[shared] === labels[0][shared])) shared++;
  const start = Math.max(...labels.map((label) => label.length)) - (length - 1);
  return start <= shared ? labels.map((label) => `…${label.slice(start)}`) : labels;
}

/** Return the titles of the cards, and the factor for their size. Smaller text is preferred to a shortened name. */
export function chooseTitles(names: string[], { nameLength, size }: Pick<Layout, "nameLength" | "size">) {
  const scale = Math.min(1, nameLength / Math.max(...names.map((name) => name.length)));
  const isLegible = scale >= MIN_TITLE_SCALE && scale * size >= MIN_FONT_SIZE_PX;
  return isLegible ? { titles: names, scale } : { titles: shortenNames(names, nameLength), scale: 1 };
}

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
function estimateResourceHeight(content: Content, density: Layout["density"], cardWidth: number) {
  const { resources, group_count: groupCount, nodeCount } = content;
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

/** Return the height in em of a card with its resources side by side, a fail count, and two restrictions. */
function estimateCrowdedHeight(content: Content, cardWidth: number, textScale: number) {
  const nameLength = Math.max(0, ...content.resources.map((id) => id.length));
  const restrictionLines = Math.ceil(((nameLength + RESTRICTION_CHARACTERS) * CHARACTER_EM * textScale) / cardWidth);
  const resourceHeight = estimateResourceHeight({ ...content, group_count: 0 }, "compact", cardWidth);
  return HEADER_EM + resourceHeight + Math.min(MAX_NOTE_LINES, 1 + 2 * restrictionLines) * LINE_EM * textScale;
}

/** Return the height in em below the votes. The stopped resources need a row only if the votes fill their own. */
function getFooterHeight({ hasDeviceRow, hasClient, nodeCount }: Content) {
  if (hasDeviceRow) return DEVICE_ROW_EM;
  return hasClient && nodeCount > 2 ? STOPPED_ROW_EM : 0;
}

/** Return the height of a diagram in pixels. */
export const computeHeight = ({ marginHeight, rows, cardHeight, size }: Layout) =>
  Math.ceil((marginHeight + rows * cardHeight) * size);

/** Return a layout that takes all of the room, and gives the cards as much of it as possible. */
export function tightenLayout(layout: Layout, { height }: Room): Layout {
  const cardHeight = (height / layout.size - layout.marginHeight) / layout.rows;
  return { ...layout, density: "compact", isTight: true, cardHeight };
}

/** Return the most detailed and largest layout in which the cards have room for their resources and for a few facts. */
export function chooseLayout(content: Content, room: Room): Layout {
  const { width, height, minSize, maxSize } = room;
  const columns = countColumns(content.nodeCount, width, height);
  const rows = Math.ceil(content.nodeCount / columns) || 1;
  const largest = Math.max(minSize, Math.min(maxSize, Math.floor(width / MIN_WIDTH_EM)));

  /** Return a layout, and the em that are left of the room once the cards have their resources and `factLines`. */
  function plan(density: Layout["density"], size: number, factLines: number): [layout: Layout, slack: number] {
    const cardWidth = Math.max(1, width / size / columns - CARD_GAP_EM);
    const textScale = Math.max(SMALL_TEXT_EM, Math.min(1, minSize / size)); // of notes, facts and votes
    const isNarrow = rows === 1 && cardWidth < NARROW_CARD_EM;
    const voteLines = isNarrow ? Math.min(4, Math.ceil(VOTES_WIDTH_EM / cardWidth)) : 2;
    const marginHeight = CLIENT_ROW_EM + voteLines * LINE_EM * textScale + rows * ROW_GAP_EM + getFooterHeight(content);
    const available = (height / size - marginHeight) / rows;
    const factHeight = factLines && (factLines + Number(isNarrow)) * LINE_EM * textScale;
    const needed = HEADER_EM + factHeight + estimateResourceHeight(content, density, cardWidth);
    const cardHeight = Math.min(available, Math.max(needed, estimateCrowdedHeight(content, cardWidth, textScale)));
    const nameLength = Math.floor(cardWidth / NAME_CHARACTER_EM);
    const layout = { density, isTight: false, size, columns, rows, voteLines, cardHeight, marginHeight, nameLength };
    return [layout, (available - needed) * rows];
  }

  // Full detail must leave the room of the devices to the plots, so a new device does not change the style either.
  const minSlack = DEVICE_ROW_EM - getFooterHeight(content) - rows * ROW_GAP_EM;
  for (let size = largest; size >= minSize; size -= FONT_SIZE_STEP_PX) {
    const [layout, slack] = plan("full", size, MIN_FACT_LINES);
    if (slack >= minSlack + (size > minSize ? LARGER_TEXT_SLACK_EM : 0)) return layout;
  }
  // At the smallest size, names matter more than the room for facts.
  const [compact, slack] = plan("compact", minSize, 0);
  return slack >= 0 ? compact : tightenLayout(compact, room);
}
