// Puts the notebooks of a downloaded archive back on a server. It replaces a lesson only with a later copy of it.

import { PathExt } from "@jupyterlab/coreutils";
import type { INotebookContent } from "@jupyterlab/nbformat";
import type { Contents } from "@jupyterlab/services";
import type { SavedNotebook } from "./backup_archive";
import {
  compareCopies,
  findReplacedCells,
  getLessonName,
  getLessonStem,
  hasWork,
  includesWork,
  isCopyOf,
} from "./backup_content";
import { type NotebookCopy, readOfferedCopies } from "./backup_copies";
import { saveNewNotebook } from "./notebooks";

/** Where a notebook's work is now. `separate` means in a new file, and `newer` in the browser, which had later work. */
export interface Outcome {
  path: string;
  kind: "restored" | "separate" | "present" | "newer";
  /** The file that has the cells of the server's copy, if the restored notebook lacks some. */
  replacedPath?: string;
}

/** The parts of the page that a restoration needs. */
export interface RestoreTarget {
  contents: Contents.IManager;
  /** The folder of the notebook in which the learner has chosen the file. */
  folder: string;
  /** Return the notebook with a path if it is open. Its file must not be written to. `load` returns `replacedPath`. */
  findOpen(
    path: string,
  ): { content: INotebookContent; load(saved: SavedNotebook): Promise<string | undefined> } | undefined;
  /** Keep a copy in the browser of a notebook that has just been written. */
  keepCopy(path: string, content: INotebookContent): Promise<void>;
  /** Keep a notebook that is about to be replaced in the hidden folder, and return whether that has worked. */
  backUp(path: string, content: INotebookContent): Promise<boolean>;
}

/** Find the server's copy of the same lesson. Servers keep the course in different folders, with one for each edition. */
async function findOriginal(target: RestoreTarget, saved: SavedNotebook): Promise<SavedNotebook | undefined> {
  const name = PathExt.basename(saved.path);
  const edition = PathExt.basename(PathExt.dirname(saved.path));
  const lesson = getLessonName(saved.content);
  const paths = [PathExt.join(target.folder, name)];
  if (lesson) paths.push(PathExt.join(PathExt.dirname(target.folder), edition, name), saved.path);
  // A browser renames a second download of the same notebook.
  if (lesson && name === saved.path) paths.push(PathExt.join(target.folder, `${getLessonStem(saved.content)}.ipynb`));
  for (const path of new Set(paths)) {
    const read = () => target.contents.get(path, { type: "notebook", content: true }).then((file) => file.content);
    const content: INotebookContent | null = target.findOpen(path)?.content ?? (await read().catch(() => null));
    if (!content) continue;
    if (lesson ? lesson === getLessonName(content) : isCopyOf(saved.content, content)) return { path, content };
  }
}

/** Save a notebook under an unused name that starts like that of `path`, in the same folder. */
function saveBeside(target: RestoreTarget, path: string, content: INotebookContent, suffix = ""): Promise<string> {
  return saveNewNotebook(target.contents, PathExt.dirname(path), PathExt.basename(path, ".ipynb") + suffix, content);
}

/** Keep a notebook that `saved` is about to replace. If that would lose a cell, return the file that keeps it. */
export async function keepReplaced(
  target: RestoreTarget,
  { path, content }: SavedNotebook,
  saved: INotebookContent,
): Promise<string | undefined> {
  const isWorkSafe = !hasWork(content) || (await target.backUp(path, content));
  const visibleCopy = isWorkSafe ? findReplacedCells(content, saved) : content;
  return visibleCopy && saveBeside(target, path, visibleCopy, "-original");
}

async function restoreNotebook(
  target: RestoreTarget,
  saved: SavedNotebook,
  copies: Map<string, NotebookCopy>,
): Promise<Outcome> {
  const { content } = saved;
  const original = await findOriginal(target, saved);
  const action = original && compareCopies(content, original.content);
  if (original && action === "present") return { path: original.path, kind: "present" };

  if (!original || action === "separate") {
    const folder = original ? PathExt.dirname(original.path) : target.folder;
    const wanted = PathExt.join(folder, PathExt.basename(saved.path));
    const path = await saveBeside(target, wanted, content);
    await target.keepCopy(path, content);
    return { path, kind: path === wanted ? "restored" : "separate" };
  }

  const { path } = original;
  const open = target.findOpen(path);
  if (open) return { path, kind: "restored", replacedPath: await open.load(saved) };
  // A lesson offers the browser's copy only while its file has no work.
  const inBrowser = hasWork(original.content) ? undefined : copies.get(path)?.content;
  if (inBrowser && includesWork(inBrowser, content) && !includesWork(content, inBrowser))
    return { path, kind: "newer" };
  const replacedPath = await keepReplaced(target, original, content);
  await target.contents.save(path, { type: "notebook", format: "json", content });
  await target.keepCopy(path, content);
  return { path, kind: "restored", replacedPath };
}

/** Restore notebooks one after the other, and return what became of each. */
export async function restoreNotebooks(target: RestoreTarget, notebooks: SavedNotebook[]): Promise<Outcome[]> {
  const copies = await readOfferedCopies();
  const outcomes: Outcome[] = [];
  for (const saved of notebooks) outcomes.push(await restoreNotebook(target, saved, copies));
  return outcomes;
}
