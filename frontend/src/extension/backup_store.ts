// Copies of notebooks in the browser's IndexedDB. Every function rejects if the storage is blocked or full.

import { createStore, delMany, get, keys, set } from "idb-keyval";

const MAX_AGE_MS = 30 * 24 * 60 * 60 * 1000;

/**
 * Each kernel has its own copy, so a fresh lesson or a forgotten tab cannot overwrite other work.
 * `fileTime` is the modification time of the file that the copy continues. Earlier releases have stored no `launch`.
 */
export type CopyKey = [
  user: string,
  path: string,
  kernelId: string,
  savedAt: number,
  fileTime: string,
  ...launch: string[],
];

const store = createStore("hasim", "notebooks");

const replaces = (key: CopyKey, other: CopyKey) => key[3] > other[3] && [0, 1, 2].every((i) => key[i] === other[i]);

/**
 * Delete all expired and replaced copies, and list a user's copies of one or all notebooks, newest first.
 * A replaced copy remains if its tab was closed right after writing the next one.
 */
export async function listCopies(user: string, path?: string): Promise<CopyKey[]> {
  const all = await keys<CopyKey>(store);
  const stale = all.filter((key) => Date.now() - key[3] > MAX_AGE_MS || all.some((other) => replaces(other, key)));
  await deleteCopies(stale);
  return all
    .filter((key) => !stale.includes(key) && key[0] === user && (path === undefined || key[1] === path))
    .sort((first, second) => second[3] - first[3]);
}

export async function readCopy(key: CopyKey): Promise<string> {
  return (await get<string>(key, store)) ?? "";
}

export async function writeCopy(key: CopyKey, text: string): Promise<void> {
  await set(key, text, store);
  await listCopies(key[0]); // deletes the previous copy
}

export async function deleteCopies(copies: CopyKey[]): Promise<void> {
  if (copies.length) await delMany(copies, store);
}
