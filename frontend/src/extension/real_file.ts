// Tells apart the real files behind a relative path, for everything that the page keeps in the browser's storage.

import { PageConfig } from "@jupyterlab/coreutils";
import type { Contents } from "@jupyterlab/services";

type FileVersion = Pick<Contents.IModel, "hash" | "last_modified">;

const CLOCK_MARGIN_MS = 500; // as in JupyterLab, because some file systems report inconsistent times

export const isLite = (): boolean => PageConfig.getOption("hasimLite") === "true";

/** Return the JupyterHub account. It is empty on a server without a login, such as Binder's. */
export const getUser = (): string => PageConfig.getOption("hubUser");

/** Whether the server's files can vanish. Binder gives each launch the URL of a hub's user, but no account. */
export const isFolderTemporary = (): boolean =>
  isLite() || (!getUser() && /\/user\/[^/]+\/$/.test(PageConfig.getBaseUrl()));

/** Return what tells this launch of Binder from the others, which may be other people's. It is empty elsewhere. */
export const getLaunch = (): string => (isFolderTemporary() && !isLite() ? PageConfig.getBaseUrl() : "");

/** Return a path that differs between the servers that use one port in turn, unless they serve the same folder. */
export const getRealPath = (path: string): string =>
  isFolderTemporary() ? path : `${PageConfig.getOption("serverRoot")}/${path}`;

/** Return the key under which a page leaves something about a notebook to its successor after a reload. */
export const getStorageKey = (topic: string, path: string): string =>
  `hasim:${topic}:${PageConfig.getBaseUrl()}:${getRealPath(path)}`;

/** Whether a file differs from the version that the page has read or written. Not every server reports a hash. */
export function hasFileChanged(known: FileVersion, file: FileVersion): boolean {
  if (known.hash && file.hash) return known.hash !== file.hash;
  return Date.parse(file.last_modified) - Date.parse(known.last_modified) > CLOCK_MARGIN_MS;
}
