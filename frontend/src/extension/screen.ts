// Reads which Boards are open from the notebook's record. See `hasim.course.learner.screen`.

import type { INotebookModel } from "@jupyterlab/notebook";
import type { RecordData, SavedBoard } from "../generated/messages";
import { listPlaceholders } from "./placeholder";
import { RECORD_KEY } from "./record_state";

export interface BoardCells {
  /** The IDs of the cells that open a Board. */
  all: string[];
  /** The ID of the cell whose Board is in front, if the record names one. */
  front: string | undefined;
}

/** The outputs stand in for a record without a screen, as in an untouched lesson or one that release 0.1.0 saved. */
export function readBoardCells(model: INotebookModel): BoardCells {
  const { screen }: Partial<RecordData> = model.getMetadata(RECORD_KEY) ?? {};
  const boards: (SavedBoard | null)[] = Array.isArray(screen?.boards) ? screen.boards : []; // it may be damaged
  const ids = [...boards, ...listPlaceholders(model)].map((board) => String(board?.cell));
  return { all: [...new Set(ids)], front: boards.find((board) => board?.title === screen?.front)?.cell };
}
