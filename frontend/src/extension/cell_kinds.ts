// The kinds of a lesson's cells. A kind decides how a cell is shown, and never permits its code to run: the page hands
// every cell that it hides or opens to the kernel as data. See `hasim.course.lessons.cell_kinds`.

import type { CellMetadata } from "../generated/messages";

export type CellKind = "text" | CellMetadata["kind"];

/** The kernel's verdict on each text that it has seen. */
const reportedKinds = new Map<string, CellKind>();

/** Whether a lesson shows a button in place of the code of such a cell. */
export const isHiddenKind = (kind?: CellKind): boolean => kind === "setup" || kind === "step" || kind === "exercise";

export function rememberKind(source: string, kind: CellKind): void {
  reportedKinds.set(source, kind);
}

/** Return the kind of a code cell. Until the kernel has seen its text, the metadata of the build stands in. */
export function classifyCode(source: string, metadata?: Partial<CellMetadata>): CellKind {
  if (source.startsWith("%%predict ")) return "question";
  if (/^%%(on|write) /.test(source)) return "shell";
  const declared = metadata?.kind;
  return reportedKinds.get(source) ?? (declared && isHiddenKind(declared) ? declared : "python");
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
