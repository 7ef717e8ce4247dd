// Decides which Board belongs to the part of a notebook that is on the screen.

export interface CellInView {
  /** The key of the Board that the cell used, if any. */
  board?: string;
  visibleHeight: number;
  isExercise: boolean;
  hasHeading: boolean;
}

/** Return the key of the Board to show. `front` is the key of the one that is shown now. */
export function findBoardInView(cells: CellInView[], front: string): string {
  const first = cells.findIndex((cell) => cell.visibleHeight > 0);
  // Scrolling could not bring back a Board that belongs to no cell, such as one that a button has opened.
  if (first < 0 || !cells.some((cell) => cell.board === front)) return front;

  const visible = cells.filter((cell) => cell.board && cell.visibleHeight > 0);
  if (visible.some((cell) => cell.board === front)) return front;
  const [largest] = visible.sort((one, other) => other.visibleHeight - one.visibleHeight);
  if (largest?.board) return largest.board;

  // Text is about the cluster that was used last, but an exercise ends with its section.
  const above = cells.slice(0, first + 1);
  const section = above.findLastIndex((cell) => cell.hasHeading);
  const previous = above.findLast((cell, index) => cell.board && (!cell.isExercise || index > section));
  return (previous ?? cells.slice(first).find((cell) => cell.board))?.board ?? front;
}
