// Copies of notebooks in the browser's IndexedDB. Every function rejects if the storage is blocked or full.

import { createStore, delMany, get, keys, set } from "idb-keyval";

const MAX_AGE_MS = 30 * 24 * 60 * 60 * 1000;

/** Each kernel has its own copy, so a fresh lesson or a forgotten tab cannot overwrite other work. */
export type CopyKey = [user: string, path: string, kernelId: string, savedAt: number];

const store = createStore("hasim", "notebooks");

/** Delete all expired copies, and list a user's copies of one or all notebooks, newest first. */
export async function listCopies(user: string, path?: string): Promise<CopyKey[]> {
  const all = await keys<CopyKey>(store);
  const expired = all.filter(([, , , savedAt]) => Date.now() - savedAt > MAX_AGE_MS);
  await deleteCopies(expired);
  return all
    .filter((key) => !expired.includes(key) && key[0] === user && (path === undefined || key[1] === path))
    .sort((first, second) => second[3] - first[3]);
}

export async function readCopy(key: CopyKey): Promise<string> {
  return (await get<string>(key, store)) ?? "";
}

export async function writeCopy(user: string, path: string, kernelId: string, text: string): Promise<void> {
  const now = Date.now();
  await set([user, path, kernelId, now] satisfies CopyKey, text, store);
  const copies = await listCopies(user, path);
  await deleteCopies(copies.filter(([, , id, savedAt]) => id === kernelId && savedAt < now));
}

export async function deleteCopies(copies: CopyKey[]): Promise<void> {
  if (copies.length) await delMany(copies, store);
}
