// The commands of vi's normal mode.

export interface ViState {
  text: string;
  cursor: number;
  /** The lines that were last deleted or yanked. */
  register?: string[];
  isInserting?: boolean;
}

/** Matches the keys of a command that is not complete yet. */
export const VI_PREFIXES = /^([1-9]\d*)?[dygZ]?$/;
export const VI_ALIASES: Record<string, string> = {
  ArrowLeft: "h",
  Backspace: "h",
  ArrowDown: "j",
  ArrowUp: "k",
  ArrowRight: "l",
  " ": "l",
  Enter: "+",
  Home: "0",
  End: "$",
  Delete: "x",
};

/** Matches the search patterns that are simulated: text in which only ".", a leading "^" and a final "$" are special. */
export const VI_PATTERN = /^\^?[^\\/?[*~^$]+\$?$/;

const clamp = (value: number, max: number): number => Math.max(0, Math.min(value, max));

/** Apply a command such as "3dd". Return the changed fields, or null if the command is unknown. */
export function runViCommand(keys: string, { text, cursor, register = [] }: ViState): Partial<ViState> | null {
  const digits = keys.match(/^[1-9]\d*/)?.[0] ?? "";
  const command = keys.slice(digits.length);
  const count = Number(digits || 1);
  const ending = text.endsWith("\n") ? "\n" : "";
  const lines = text.slice(0, text.length - ending.length).split("\n");
  const before = text.slice(0, Math.min(cursor, text.length - ending.length)).split("\n");
  const row = before.length - 1;
  const line = lines[row];
  const column = Math.min(before[row].length, Math.max(0, line.length - 1));
  /** Return the state with the cursor at a position, which defaults to the first character that is not blank. */
  function go(wantedRow: number, wantedColumn: number | null = null, isInserting = false): ViState {
    const target = clamp(wantedRow, lines.length - 1);
    const content = lines[target] ?? "";
    const offset = clamp(wantedColumn ?? content.search(/\S|$/), content.length - (isInserting ? 0 : 1));
    const start = lines.slice(0, target).reduce((sum, each) => sum + each.length + 1, 0);
    return { text: lines.length ? lines.join("\n") + ending : "", cursor: start + offset, isInserting };
  }
  const splice = (start: number, length: number, ...added: string[]): number => {
    lines.splice(start, length, ...added);
    return start;
  };
  const commands: Record<string, () => Partial<ViState>> = {
    h: () => go(row, column - count),
    l: () => go(row, column + count),
    k: () => go(row - count, column),
    j: () => go(row + count, column),
    0: () => go(row, 0),
    "^": () => go(row),
    $: () => go(row, Infinity),
    "+": () => go(row + count),
    gg: () => go(count - 1),
    G: () => go(digits ? count - 1 : Infinity),
    i: () => go(row, column, true),
    a: () => go(row, column + 1, true),
    I: () => go(row, null, true),
    A: () => go(row, Infinity, true),
    o: () => go(splice(row + 1, 0, ""), 0, true),
    O: () => go(splice(row, 0, ""), 0, true),
    x: () => go(splice(row, 1, line.slice(0, column) + line.slice(column + count)), column),
    D: () => go(splice(row, 1, line.slice(0, column)), column),
    dd: () => ({ register: lines.splice(row, count), ...go(row) }),
    yy: () => ({ register: lines.slice(row, row + count) }),
    p: () => (register.length ? go(splice(row + 1, 0, ...register)) : {}),
    P: () => (register.length ? go(splice(row, 0, ...register)) : {}),
  };
  return Object.hasOwn(commands, command) ? commands[command]() : null;
}

/** Return the position of the nearest match after or before the cursor, or -1. The search wraps around. */
export function findMatch(pattern: string, isForward: boolean, { text, cursor }: ViState): number {
  const starts = [...text.matchAll(new RegExp(pattern.replace(/[+(){}|]/g, "\\$&"), "gm"))].map(({ index }) => index);
  const nearest = isForward ? starts.find((start) => start > cursor) : starts.findLast((start) => start < cursor);
  return nearest ?? starts.at(isForward ? 0 : -1) ?? -1;
}
