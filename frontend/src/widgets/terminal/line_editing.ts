// Editing of the command line with the keys of GNU Readline.

export interface EditedLine {
  line: string;
  cursor: number;
}

type FindPosition = (line: string, cursor: number) => number;

const graphemes = new Intl.Segmenter();
const findPreviousCharacter: FindPosition = (line, cursor) =>
  graphemes.segment(line).containing(cursor - 1)?.index ?? 0;
const findNextCharacter: FindPosition = (line, cursor) =>
  cursor + (graphemes.segment(line).containing(cursor)?.segment.length ?? 0);
const findPreviousWord: FindPosition = (line, cursor) => line.slice(0, cursor).search(/\S*\s*$/);
const findNextWord: FindPosition = (line, cursor) => cursor + line.slice(cursor).search(/(?<=\S)\s|$/);
const findStart: FindPosition = () => 0;
const findEnd: FindPosition = (line) => line.length;
const MOVE_KEYS: Record<string, FindPosition> = {
  ArrowLeft: findPreviousCharacter,
  "Ctrl+b": findPreviousCharacter,
  ArrowRight: findNextCharacter,
  "Ctrl+f": findNextCharacter,
  "Ctrl+ArrowLeft": findPreviousWord,
  "Alt+ArrowLeft": findPreviousWord,
  "Alt+b": findPreviousWord,
  "Ctrl+ArrowRight": findNextWord,
  "Alt+ArrowRight": findNextWord,
  "Alt+f": findNextWord,
  Home: findStart,
  "Ctrl+a": findStart,
  End: findEnd,
  "Ctrl+e": findEnd,
};
const DELETE_KEYS: Record<string, FindPosition> = {
  Backspace: findPreviousCharacter,
  "Shift+Backspace": findPreviousCharacter,
  "Ctrl+h": findPreviousCharacter,
  Delete: findNextCharacter,
  "Ctrl+Backspace": findPreviousWord,
  "Alt+Backspace": findPreviousWord,
  "Ctrl+w": findPreviousWord,
  "Ctrl+u": findStart,
  "Ctrl+k": findEnd,
};

export function isEditingKey(key: string): boolean {
  return key in MOVE_KEYS || key in DELETE_KEYS;
}

/** Apply a key for which `isEditingKey` is true. */
export function editLine({ line, cursor }: EditedLine, key: string): EditedLine {
  if (key in MOVE_KEYS) return { line, cursor: MOVE_KEYS[key](line, cursor) };
  const other = DELETE_KEYS[key](line, cursor);
  const start = Math.min(cursor, other);
  return { line: line.slice(0, start) + line.slice(Math.max(cursor, other)), cursor: start };
}

/** Replace the completed part of the line, keeping what has been typed since Tab. */
export function mergeCompletion(current: EditedLine, requested: EditedLine, completed: EditedLine): EditedLine {
  const before = requested.line.slice(0, requested.cursor);
  if (current.line === requested.line) return completed;
  if (!current.line.startsWith(before)) return current;
  return {
    line: completed.line.slice(0, completed.cursor) + current.line.slice(before.length),
    cursor: current.cursor + completed.cursor - before.length,
  };
}
