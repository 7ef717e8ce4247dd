const MIN_SIDE_BY_SIDE_WIDTH_PX = 900; // in a narrower notebook, the dock is above the text
const CONTROLS_WIDTH_PX = 510; // what the playground's controls need beside a wide dock

interface DockLayout {
  orientation: "horizontal" | "vertical";
  dockIndex: number;
  sizes: number[];
}

/** Return the orientation of the split panel, the dock's index in it, and the default sizes of its children in percent. */
export function computeDockLayout(notebookWidth: number, isWide = false): DockLayout {
  const share = isWide ? Math.min(50, (100 * CONTROLS_WIDTH_PX) / notebookWidth) : 50;
  return notebookWidth < MIN_SIDE_BY_SIDE_WIDTH_PX
    ? { orientation: "vertical", dockIndex: 0, sizes: [45, 55] }
    : { orientation: "horizontal", dockIndex: 1, sizes: [share, 100 - share] };
}
