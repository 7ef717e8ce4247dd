// Opens a share link in a new notebook, so that it replaces no work and does not depend on where the lessons are.

import type { JupyterFrontEnd, JupyterFrontEndPlugin } from "@jupyterlab/application";
import { Dialog, showDialog } from "@jupyterlab/apputils";
import { PageConfig, PathExt } from "@jupyterlab/coreutils";
import type { Contents } from "@jupyterlab/services";
import { chooseLanguage, TEXTS } from "../texts";
import { saveNewNotebook } from "./notebooks";
import { buildSharedNotebook, readEdition } from "./share_notebook";

const SHARED_FOLDER = "hasim-shared";

let linkedPath: string | undefined;

/** Whether this page has created the notebook from a link. */
export const isFromLink = (path: string): boolean => path === linkedPath;

/** Return the kind and the URL of the server as others reach it: without a token, a user name or a workspace. */
export function locateServer(): [service: string, url: string] {
  const hubPrefix = PageConfig.getOption("hubPrefix");
  const base = hubPrefix ? PageConfig.getOption("hubHost") + hubPrefix.replace(/hub\/?$/, "") : PageConfig.getBaseUrl();
  const { origin, pathname } = new URL(base, location.href);
  return [hubPrefix ? "hub" : "local", origin + pathname];
}

async function ensureFolder(contents: Contents.IManager, parent: string, name: string): Promise<string> {
  const path = PathExt.join(parent, name);
  const files: Contents.IModel[] = (await contents.get(parent, { content: true })).content;
  if (!files.some((file) => file.name === name)) {
    const untitled = await contents.newUntitled({ path: parent, type: "directory" });
    await contents.rename(untitled.path, path);
  }
  return path;
}

/** Remove the link from the address bar, so that a reload does not open it again. */
function clearQuery(): void {
  const url = new URL(location.href);
  for (const name of ["hasim", "edition"]) url.searchParams.delete(name);
  history.replaceState(history.state, "", url);
}

async function openLink(app: JupyterFrontEnd, query: URLSearchParams): Promise<unknown> {
  await app.restored; // until then, Jupyter may redirect to another workspace
  clearQuery();
  const edition = readEdition(query);
  const texts = TEXTS[chooseLanguage(edition)].link;
  const showError = (body: string) => showDialog({ title: texts.errorTitle, body, buttons: [Dialog.okButton()] });
  // Saved work is found by the cell's ID and the notebook's name, so those of an earlier link must not recur.
  const id = Date.now().toString(36);
  const notebook = buildSharedNotebook(query, id);
  if (!notebook) return showError(texts.malformed);
  try {
    const { contents } = app.serviceManager;
    const parent = await ensureFolder(contents, "", SHARED_FOLDER);
    const folder = await ensureFolder(contents, parent, edition);
    linkedPath = await saveNewNotebook(contents, folder, `cluster-${id}`, notebook);
    return await app.commands.execute("docmanager:open", { path: linkedPath });
  } catch (error) {
    return showError(texts.cannotSave(String(error)));
  }
}

export const shareLinkPlugin: JupyterFrontEndPlugin<void> = {
  id: "hasim:share-link",
  description: "Opens the cluster of a share link in the playground.",
  autoStart: true,
  activate(app) {
    const query = new URLSearchParams(location.search);
    if (query.has("hasim") && app.docRegistry) void openLink(app, query);
  },
};
