// Keeps the cards of an exam on the number in its first cell. The kernel saves the work of each number separately.

import type { Cell } from "@jupyterlab/cells";
import { getSource, isCodeCell } from "./notebooks";

const NUMBER_CELL = /^from hasim\.lab import .*; *NUMBER *= *(\d+)\s*$/;

/** Return the exam number that a set-up cell defines. */
export const readExamNumber = (cell: Cell): string | undefined => NUMBER_CELL.exec(getSource(cell))?.[1];

/** Whether a cell takes its exam number from the set-up cell, but has the card of another number or of none. */
export function showsOtherExam(cell: Cell, number: string): boolean {
  const { model } = cell;
  if (!isCodeCell(model) || !/^exercise\(.*\bexam=NUMBER\b/.test(getSource(cell))) return false;
  const copies = Array.from({ length: model.outputs.length }, (_, index) => model.outputs.get(index).data["text/html"]);
  const card = copies.map(String).find((html) => html.includes("data-hasim-card="));
  return !!card && !card.includes(`data-hasim-exam="${number}"`);
}
