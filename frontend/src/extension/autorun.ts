// Opens the set-up cell of a new lesson, so that the cluster appears without a key press.
// The course index is refreshed whenever it comes to the front, because the progress that it shows would be out of date.
// Enabled by the page option `hasimAutorun`, which `hasim lab`, Binder and the JupyterLite site set.
// The notebook of a share link starts without that option.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { PageConfig } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { isRunning } from "../private_api";
import type { LessonFlow } from "./lesson_flow";
import { isBuiltLesson, isCodeCell, listOutputs, waitUntilInFront } from "./notebooks";
import { RECORD_KEY } from "./record";
import type { Resumer } from "./resume";
import { isFromLink } from "./share_link";

/** Whether `hasim lab`, Binder or the JupyterLite site serves the page, and not a Jupyter with other uses. */
export const isCourseServer = (): boolean => PageConfig.getOption("hasimAutorun") === "true";

/** After `ready`, open the first code cell of a page of the course, unless it has code that only the user may run. */
export async function attachAutorun(
  app: JupyterFrontEnd,
  panel: NotebookPanel,
  resumer: Resumer,
  flow: LessonFlow,
  ready: Promise<void>,
): Promise<void> {
  if (!isCourseServer() && !isFromLink(panel.context.path)) return;
  const { content: notebook, context } = panel;
  const listSources = () => [...context.model.cells].filter(isCodeCell).map((cell) => cell.sharedModel.getSource());
  const isIndex = () => listSources()[0]?.endsWith("; show_progress()");
  const isUntouched = () => !listOutputs(context.model).length && !context.model.getMetadata(RECORD_KEY);
  const shouldRun = () => !panel.isDisposed && (isIndex() || isUntouched()) && !notebook.widgets.some(isRunning);

  async function run(): Promise<void> {
    if (!shouldRun() || !(flow.isLesson || isBuiltLesson(panel))) return;
    const report = await resumer.requestReport();
    if (!report?.kinds[0]) return;
    await waitUntilInFront(app, panel); // no other notebook may take the focus
    if (shouldRun()) await flow.start();
  }

  await Promise.all([ready, panel.sessionContext.ready, panel.revealed]);
  app.shell.currentChanged?.connect((_, { newValue }) => {
    if (newValue === panel && isIndex()) void run();
  }, panel);
  await run();
}
