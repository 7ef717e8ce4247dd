// Recognizes code that uses hasim. The extension leaves all other notebooks alone.

const CELL_MAGIC = /^\s*%%(on|write|predict) /;
const STRING_OR_COMMENT = /("""|''')[\s\S]*?(\1|$)|(["'])(\\.|(?!\3)[^\\\n])*\3?|#.*/g;
const IMPORT = /(^|[;:])[ \t]*(from +hasim(\.[\w.]+)? +import|import +([\w. ]+, *)*hasim|%(re)?load_ext +hasim)\b/m;

/**
 * Whether the source of a code cell imports hasim or starts with one of its magics.
 * While the user is typing, a line that ends in `hasim` does not count, because it may become another name.
 */
export function usesHasim(source: string, isTyping = false): boolean {
  const code = source.replace(STRING_OR_COMMENT, "");
  return CELL_MAGIC.test(source) || IMPORT.test(isTyping ? code.replace(/hasim$/gm, "") : code);
}
