// The zip archive that "Download my work" writes, and the files that "Continue from file" reads. These are untrusted.

import type { INotebookContent } from "@jupyterlab/nbformat";
import { strToU8, Unzip, UnzipInflate, unzipSync, zipSync } from "fflate";
import { parseNotebook } from "./backup_content";

/** The archive's only top-level folder, by which `hasim grade` tells one learner's work from that of a class. */
export const ARCHIVE_FOLDER = "hasim-lessons";

// The limits of `hasim grade`; see `hasim.course.grading.submitted_files`.
const MEGABYTE = 2 ** 20;
const MAX_NOTEBOOK_BYTES = 16 * MEGABYTE;
const MAX_ARCHIVE_BYTES = 64 * MEGABYTE;
const MAX_TOTAL_BYTES = 128 * MEGABYTE;
const MAX_ENTRIES = 1000;
const MAX_NAME_BYTES = 200; // a file system allows 255, and the names of copies and autosaves are longer
const CHUNK_BYTES = 4096; // compressed data expands about 1000-fold at most

export interface SavedNotebook {
  /** The notebook's path on the server that it came from, or only its name. */
  path: string;
  content: INotebookContent;
}

/** The reason why a file cannot be used, which is the key of its message. */
export class FileError extends Error {
  constructor(readonly reason: "wrongFile" | "largeFile" | "longName" | "escapingFile") {
    super(reason);
  }
}

/** Whether a path is absolute or leads out of its folder, on any operating system. */
export const isEscaping = (path: string): boolean =>
  /^([/\\]|[a-z]:)/i.test(path) || path.split(/[/\\]/).includes("..");

/** Hidden folders hold checkpoints, and macOS adds hidden files when it compresses a folder. */
const isNotebookEntry = (name: string) => name.endsWith(".ipynb") && !/(^|\/)\./.test(name);

/** Compress the texts of notebooks, which are given by their paths. */
export function writeArchive(texts: Map<string, string>): Uint8Array<ArrayBuffer> {
  const entries = [...texts.keys()].sort().map((path) => [`${ARCHIVE_FOLDER}/${path}`, strToU8(texts.get(path) ?? "")]);
  return zipSync(Object.fromEntries(entries));
}

/** List the entries of an archive without extracting them. The list is at the end, so a truncated file has none. */
function listEntries(data: Uint8Array): string[] {
  const names: string[] = [];
  unzipSync(data, {
    filter({ name }) {
      if (isEscaping(name)) throw new FileError("escapingFile");
      if (names.push(name) > MAX_ENTRIES) throw new FileError("largeFile");
      return false;
    },
  });
  return names;
}

/** Extract some entries. The sizes that an archive declares may be false, so this counts the bytes as they appear. */
function extractEntries(data: Uint8Array, names: string[]): Map<string, Uint8Array<ArrayBuffer>[]> {
  const extracted = new Map<string, Uint8Array<ArrayBuffer>[]>();
  let totalBytes = 0;
  const reader = new Unzip((entry) => {
    if (!names.includes(entry.name)) return;
    const chunks: Uint8Array<ArrayBuffer>[] = [];
    let entryBytes = 0;
    entry.ondata = (error, chunk, isLast) => {
      if (error) throw error;
      entryBytes += chunk.length;
      totalBytes += chunk.length;
      if (entryBytes > MAX_NOTEBOOK_BYTES || totalBytes > MAX_TOTAL_BYTES) throw new FileError("largeFile");
      chunks.push(chunk);
      if (isLast) extracted.set(entry.name, chunks);
    };
    entry.start();
  });
  reader.register(UnzipInflate);
  for (let start = 0; start < data.length; start += CHUNK_BYTES)
    reader.push(data.subarray(start, start + CHUNK_BYTES), start + CHUNK_BYTES >= data.length);
  return extracted;
}

async function readNotebook(path: string, data: Blob): Promise<SavedNotebook> {
  if (data.size > MAX_NOTEBOOK_BYTES) throw new FileError("largeFile");
  if (strToU8(path.slice(path.lastIndexOf("/") + 1)).length > MAX_NAME_BYTES) throw new FileError("longName");
  const content = parseNotebook(await data.text());
  if (!content) throw new FileError("wrongFile");
  return { path, content };
}

async function readArchive(file: File): Promise<SavedNotebook[]> {
  if (file.size > MAX_ARCHIVE_BYTES) throw new FileError("largeFile");
  const data = new Uint8Array(await file.arrayBuffer());
  const names = listEntries(data).filter(isNotebookEntry);
  if (!names.length) throw new FileError("wrongFile");
  const extracted = extractEntries(data, names);
  const notebooks = names.map((name) => {
    const path = name.replaceAll("\\", "/").replace(new RegExp(`^${ARCHIVE_FOLDER}/`), "");
    return readNotebook(path, new Blob(extracted.get(name)));
  });
  return Promise.all(notebooks);
}

export const isArchive = (file: File): boolean => file.name.toLowerCase().endsWith(".zip");

/** Read a notebook, or all notebooks of an archive. Throw a FileError if any part of the file cannot be used. */
export async function readSavedFile(file: File): Promise<SavedNotebook[]> {
  try {
    return isArchive(file) ? await readArchive(file) : [await readNotebook(file.name, file)];
  } catch (error) {
    throw error instanceof FileError ? error : new FileError("wrongFile");
  }
}
