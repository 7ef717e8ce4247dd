// Links the Launcher, which appears when the last tab is closed, to the index of the course that was opened last.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { PageConfig, PathExt } from "@jupyterlab/coreutils";
import type { Contents } from "@jupyterlab/services";
import { chooseLanguage, TEXTS } from "../texts";

const COMMAND = "hasim:open-course";
const INDEX_NAME = "00-index.ipynb";

let item: { dispose(): void } | undefined;

/** Link to the index in a folder, if it has one. The default is the folder from before the page was loaded. */
export async function linkCourse(app: JupyterFrontEnd, lessonFolder?: string): Promise<void> {
  const key = `hasim:course:${PageConfig.getBaseUrl()}`;
  const folder = lessonFolder ?? localStorage.getItem(key);
  await app.restored;
  if (folder === null || !app.commands.hasCommand("launcher:create")) return; // only JupyterLab has a Launcher
  const files: Contents.IModel[] = (await app.serviceManager.contents.get(folder, { content: true })).content;
  const index = files.find(({ name }) => name === INDEX_NAME);
  if (!index) return;
  const { ILauncher } = await import("@jupyterlab/launcher");
  const launcher = await app.resolveOptionalService(ILauncher);
  if (!app.commands.hasCommand(COMMAND))
    app.commands.addCommand(COMMAND, {
      label: ({ edition }) => TEXTS[chooseLanguage(String(edition))].course,
      icon: app.docRegistry.getFileType("notebook")?.icon,
      execute: ({ path }) => app.commands.execute("docmanager:open", { path }),
    });
  item?.dispose();
  const args = { path: index.path, edition: PathExt.basename(folder) };
  item = launcher?.add({ command: COMMAND, args, category: "hasim", categoryRank: -1 });
  localStorage.setItem(key, folder);
}
