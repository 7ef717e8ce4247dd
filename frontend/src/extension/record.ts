// Stores the learner's work in the notebook's metadata. See `hasim.lab.record`.

import type { INotebookModel } from "@jupyterlab/notebook";
import type { RecordData } from "../generated/messages";
import type { Connection } from "./connection";

export const RECORD_KEY = "hasim_record";

/** Return a record with a change applied. A session is replaced, but the first attempt or answer is kept. */
export function mergeRecords(saved: Partial<RecordData> | undefined, change: RecordData): RecordData {
  return {
    ...change,
    ...saved,
    sessions: { ...saved?.sessions, ...change.sessions },
    attempts: { ...change.attempts, ...saved?.attempts },
    answers: { ...change.answers, ...saved?.answers },
  };
}

export function attachRecord(model: INotebookModel, connection: Connection): void {
  connection.subscribe("hasim.record", (change: RecordData) => {
    const isEmpty = [change.sessions, change.attempts, change.answers].every((section) => !Object.keys(section).length);
    if (!isEmpty) model.setMetadata(RECORD_KEY, mergeRecords(model.getMetadata(RECORD_KEY), change));
  });
}
