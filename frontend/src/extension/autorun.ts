// Runs the set-up cell of an installed lesson when it opens, so that the cluster appears without a key press.
// The course index runs whenever it comes to the front, because the progress that it shows would be out of date.
// Enabled by the page option `hasimAutorun`, which `hasim lab`, Binder and the JupyterLite site set.
// The notebook of a share link runs without that option.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { PageConfig } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { isRunning } from "../private_api";
import type { Connection } from "./connection";
import type { LessonFlow } from "./lesson_flow";
import { isCodeCell, listOutputs, waitUntilInFront } from "./notebooks";
import { RECORD_KEY } from "./record";
import { isFromLink } from "./share_link";

/** After `ready`, ask the kernel whether the notebook is an unmodified lesson, and if so, run its first code cell. */
export async function attachAutorun(
  app: JupyterFrontEnd,
  panel: NotebookPanel,
  connection: Connection,
  flow: LessonFlow,
  ready: Promise<void>,
): Promise<void> {
  if (PageConfig.getOption("hasimAutorun") !== "true" && !isFromLink(panel.context.path)) return;
  const { content: notebook, context } = panel;
  const listSources = () => [...context.model.cells].filter(isCodeCell).map((cell) => cell.sharedModel.getSource());
  const isIndex = () => listSources()[0]?.endsWith("; show_progress()");
  const isUntouched = () => !listOutputs(context.model).length && !context.model.getMetadata(RECORD_KEY);
  const shouldRun = () => !panel.isDisposed && (isIndex() || isUntouched()) && !notebook.widgets.some(isRunning);

  async function run(): Promise<void> {
    if (!shouldRun()) return;
    const sources = listSources();
    const report = await connection.request("report_state", context.path, sources);
    if (!report || report.has_local_modules || report.installed.length < sources.length) return;
    await waitUntilInFront(app, panel); // no other notebook may take the focus
    if (shouldRun() && listSources()[0] === sources[0]) await flow.start();
  }

  await Promise.all([ready, panel.sessionContext.ready, panel.revealed]);
  app.shell.currentChanged?.connect((_, { newValue }) => {
    if (newValue === panel && isIndex()) void run();
  }, panel);
  await run();
}
