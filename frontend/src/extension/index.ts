// The entry point of the JupyterLab extension.

import type { JupyterFrontEnd, JupyterFrontEndPlugin } from "@jupyterlab/application";
import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { Widget } from "@lumino/widgets";
import { createNotice } from "../dom";
import { disconnectWidgets, findContentLayout, missingApiEvents, missingApis } from "../private_api";
import { TEXTS } from "../texts";
import { attachAutorun, isCourseServer } from "./autorun";
import { attachBackup } from "./backup";
import { attachClosing, attachTextPage } from "./closing";
import { Connection } from "./connection";
import { linkCourse } from "./course_link";
import { Dock } from "./dock";
import { DockPanel } from "./dock_panel";
import { guardFile, rememberServer } from "./file_guard";
import { attachInlineCode } from "./inline_code";
import { LessonFlow } from "./lesson_flow";
import { attachLessonKeys } from "./lesson_keys";
import { attachNotebookState } from "./notebook_state";
import { createCloseSignal, getLanguage, isBuiltLesson, isCodeCell } from "./notebooks";
import { listPlaceholders, registerPlaceholder } from "./placeholder";
import { removePreviews } from "./previews";
import { isLite } from "./real_file";
import { attachRecord } from "./record";
import { attachWorkRemoval } from "./remove_work";
import { Resumer } from "./resume";
import { distrustSavedOutputs, removeInvalidOutputs, removeScriptedWidgets } from "./saved_scripts";
import { shareLinkPlugin } from "./share_link";
import { attachUnsavedWork } from "./unsaved_work";
import { LessonUpdater } from "./updates";
import { usesHasim } from "./usage";
import { widgetsPlugin } from "./widgets";

/** Resolve once a cell uses hasim, or shows a Board that an imported module has created. */
async function waitForHasim({ content: notebook, context }: NotebookPanel): Promise<void> {
  await new Promise<void>((resolve) => {
    const check = () => {
      const edited = notebook.mode === "edit" ? notebook.activeCell?.model : undefined;
      const cells = [...context.model.cells].filter(isCodeCell);
      const isUsed = cells.some((cell) => usesHasim(cell.sharedModel.getSource(), cell === edited));
      if (!isUsed && !listPlaceholders(context.model).length) return;
      context.model.contentChanged.disconnect(check);
      resolve();
    };
    context.model.contentChanged.connect(check);
    check();
  });
}

/** Show a notice above the notebook if this version of Jupyter lacks something that the extension uses. */
function attachCompatibilityNotice(panel: NotebookPanel): void {
  let notice: Widget | undefined;
  const update = () => {
    if (!missingApis.size) return;
    notice?.dispose();
    notice = new Widget({ node: createNotice(TEXTS[getLanguage(panel)].incompatible([...missingApis].join(", "))) });
    notice.addClass("hasim-incompatible");
    panel.contentHeader.addWidget(notice);
  };
  missingApiEvents.addEventListener("change", update, { signal: createCloseSignal(panel) });
  update();
}

async function attachNotebook(app: JupyterFrontEnd, panel: NotebookPanel): Promise<void> {
  if (isLite()) distrustSavedOutputs(panel.context.model);
  const layout = findContentLayout(panel);
  if (layout) registerPlaceholder(panel.content.rendermime); // before the first rendering of the cells
  void attachTextPage(app, panel);
  await panel.context.ready;
  if (isCourseServer()) removeScriptedWidgets(panel.context.model); // a submission need not look like a lesson
  await waitForHasim(panel);
  if (panel.isDisposed) return;
  removeScriptedWidgets(panel.context.model);
  removeInvalidOutputs(panel.context.model);
  panel.context.saveState.connect(({ model }, state) => state === "started" && removeInvalidOutputs(model), panel);
  removePreviews(panel.context.model);
  attachCompatibilityNotice(panel);
  if (!layout) return; // the kernel then shows the Board below a cell, as in a page without the extension
  panel.addClass("hasim-notebook");
  panel.node.lang = getLanguage(panel);
  attachUnsavedWork(panel);
  const connection = new Connection(panel, app.serviceManager.contents, guardFile(app, panel));
  connection.kernelEnded.connect(() => disconnectWidgets(panel.context));
  const flow = new LessonFlow(panel, connection);
  const resumer = new Resumer(app, panel, connection, flow);
  new Dock(panel, new DockPanel(app, panel, layout), connection, resumer);
  attachRecord(panel, connection, () => resumer.restore());
  attachNotebookState(app, panel, connection, flow);
  attachLessonKeys(app, panel, flow);
  attachInlineCode(panel);
  attachClosing(app, panel, connection);
  attachWorkRemoval(app, panel, connection, () => resumer.restore());
  const updater = new LessonUpdater(panel, connection, flow);
  const ready = attachBackup(app, panel, connection, updater, () => resumer.restore());
  connection.open();
  await panel.sessionContext.ready; // JupyterLite starts no kernel if a folder is read while it creates its storage
  if (isBuiltLesson(panel)) linkCourse(app, PathExt.dirname(panel.context.path)).catch(console.warn);
  await attachAutorun(app, panel, connection, resumer, flow, resumer.open(ready, updater.updateNotebook()));
}

const notebookPlugin: JupyterFrontEndPlugin<void> = {
  id: "hasim:notebook",
  description: "Shows the Board beside a notebook, and keeps the learner's work.",
  autoStart: true,
  activate(app) {
    // Voila loads extensions too, but opens no documents. There, a Board stays in the output of its cell.
    if (app.docRegistry) rememberServer(app.serviceManager.serverSettings);
    app.docRegistry?.addWidgetExtension("Notebook", {
      createNew: (panel) => void attachNotebook(app, panel as NotebookPanel),
    });
    linkCourse(app).catch(console.warn); // the folder may be gone
  },
};

export default [widgetsPlugin, notebookPlugin, shareLinkPlugin];
