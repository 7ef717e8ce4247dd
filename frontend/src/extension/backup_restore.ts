// Puts the notebooks of a downloaded archive back on a server. It replaces only a copy of the same lesson without work.

import { PathExt } from "@jupyterlab/coreutils";
import type { INotebookContent } from "@jupyterlab/nbformat";
import type { Contents } from "@jupyterlab/services";
import type { SavedNotebook } from "./backup_archive";
import { getLessonName, hasWork, includesWork, isCopyOf, listExtraCells } from "./backup_content";
import { type BrowserCopy, readLatestCopies } from "./backup_copies";
import { saveNewNotebook } from "./notebooks";

/** Where a notebook's work is now. `separate` means in a new file, and `newer` in the browser, which had later work. */
export interface Outcome {
  path: string;
  kind: "restored" | "separate" | "present" | "newer";
}

/** The parts of the page that a restoration needs. */
export interface RestoreTarget {
  contents: Contents.IManager;
  /** The folder of the notebook in which the learner has chosen the file. */
  folder: string;
  /** Return the notebook with a path if it is open. Its file must not be written to. */
  findOpen(path: string): { content: INotebookContent; load(saved: SavedNotebook): Promise<void> } | undefined;
  /** Keep a copy in the browser of a notebook that has just been written. */
  keepCopy(path: string, content: INotebookContent): Promise<void>;
}

/** Find the server's copy of the same lesson. Servers keep the course in different folders, with one for each edition. */
async function findOriginal(target: RestoreTarget, saved: SavedNotebook): Promise<SavedNotebook | undefined> {
  const name = PathExt.basename(saved.path);
  const edition = PathExt.basename(PathExt.dirname(saved.path));
  const lesson = getLessonName(saved.content);
  const paths = [PathExt.join(target.folder, name)];
  if (lesson) paths.push(PathExt.join(PathExt.dirname(target.folder), edition, name), saved.path);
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

async function restoreNotebook(
  target: RestoreTarget,
  saved: SavedNotebook,
  copies: Map<string, BrowserCopy>,
): Promise<Outcome> {
  const { content } = saved;
  const original = await findOriginal(target, saved);
  if (original && includesWork(original.content, content) && !listExtraCells(content, original.content).length)
    return { path: original.path, kind: "present" };

  if (!original || hasWork(original.content) || !hasWork(content)) {
    const wanted = original?.path ?? PathExt.join(target.folder, PathExt.basename(saved.path));
    const path = await saveBeside(target, wanted, content);
    await target.keepCopy(path, content);
    return { path, kind: path === wanted ? "restored" : "separate" };
  }

  const { path } = original;
  const open = target.findOpen(path);
  if (open) {
    await open.load(saved);
    return { path, kind: "restored" };
  }
  // A lesson offers the browser's copy only while its file has no work.
  const inBrowser = copies.get(path)?.content;
  if (inBrowser && includesWork(inBrowser, content) && !includesWork(content, inBrowser))
    return { path, kind: "newer" };
  if (listExtraCells(original.content, content).length) await saveBeside(target, path, original.content, "-original");
  await target.contents.save(path, { type: "notebook", format: "json", content });
  await target.keepCopy(path, content);
  return { path, kind: "restored" };
}

/** Restore notebooks one after the other, and return what became of each. */
export async function restoreNotebooks(target: RestoreTarget, notebooks: SavedNotebook[]): Promise<Outcome[]> {
  const copies = await readLatestCopies();
  const outcomes: Outcome[] = [];
  for (const saved of notebooks) outcomes.push(await restoreNotebook(target, saved, copies));
  return outcomes;
}
