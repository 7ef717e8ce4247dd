// The kinds of a lesson's cells. The build stores them in the metadata, which is untrusted. Because the page hides some
// cells and runs others without a key press, the source must also be on the allow-list here, with literal arguments.

import type { CellMetadata } from "../generated/messages";

export type CellKind = "text" | CellMetadata["kind"];

const PATTERNS: [CellKind, RegExp][] = [
  [
    "setup",
    /^from hasim\.lab import [\w, ]+(; (session, board = start_lesson|show_progress|practice|on_call|short_test|open_playground|demo)\([\w"=, -]*\))?$/,
  ],
  ["setup", /^from hasim\.lab import open_playground; open_playground\(session="[\p{L}\p{N}_.-]+"\)$/u],
  ["step", /^your_turn\("[\w/-]+"\)$/],
  ["exercise", /^((exercise|incident)\("[\w/-]+"(, \w+=\w+)*\)|on_call\(\))$/],
  ["question", /^%%predict /],
  ["shell", /^%%(on|write) /],
];
const SIMULATED_QUESTION =
  /^%%predict [\w .-]+(\n%%(on|write) [\w ./-]+\n.*|(\n(board|session)\.(fault|wait|settle|kill|power)\([\w"=, ./[\]-]*\);?)+)$/s;

/** Return the kind of a code cell. It is plain Python if its metadata, which a handwritten cell lacks, disagrees. */
export function classifyCode(source: string, metadata?: Partial<CellMetadata>): CellKind {
  const kind = PATTERNS.find(([, pattern]) => pattern.test(source.trimEnd()))?.[0] ?? "python";
  return (metadata?.kind ?? kind) === kind ? kind : "python";
}

/** Whether a cell is a step, or a question whose code affects only the simulation. */
export function canRunUnasked(source: string): boolean {
  return classifyCode(source) === "step" || SIMULATED_QUESTION.test(source.trimEnd());
}

/** Whether a cell only defines the names that the exercises below it use. */
export function definesOnlyNames(source: string): boolean {
  return /^from hasim\.lab import [\w, ]+(; NUMBER = \d+)?$/.test(source.trimEnd());
}

/** Whether a cell contains no Python of its own, so that it can affect only the simulation. */
export function isSimulationOnly(source: string): boolean {
  const kind = classifyCode(source);
  if (kind === "shell") return /^%%(on|write) [\w ./-]+\n/.test(source); // IPython can evaluate a magic's arguments
  if (kind === "question") return canRunUnasked(source);
  return kind !== "python" || definesOnlyNames(source);
}

export interface CellProgress {
  kind: CellKind;
  state: "new" | "open" | "finished";
}

export const isCardKind = (kind: CellKind): boolean => kind === "step" || kind === "question";
export const isPlainCode = (kind: CellKind): boolean => kind === "shell" || kind === "python";

/**
 * Return the index of the cell at which a lesson waits, or -1. It never waits before the cell `reached`.
 * It waits at a step, at a question, and at plain code if `waitsForCode` accepts its index.
 * Code after the last exercise is optional, and must not withhold the link to the next lesson.
 */
export function findStop(cells: CellProgress[], reached: number, waitsForCode = (_index: number) => false): number {
  const start = Math.max(
    reached,
    cells.findLastIndex(({ state }) => state !== "new"),
  );
  const lastExercise = cells.findLastIndex(({ kind }) => kind === "exercise");
  const isRequired = (index: number) => waitsForCode(index) && (lastExercise < 0 || index < lastExercise);
  return cells.findIndex(
    ({ kind, state }, index) =>
      index >= start && state !== "finished" && (isCardKind(kind) || (isPlainCode(kind) && isRequired(index))),
  );
}
