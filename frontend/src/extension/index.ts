// The entry point of the JupyterLab extension.

import type { JupyterFrontEnd, JupyterFrontEndPlugin } from "@jupyterlab/application";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { attachAutorun } from "./autorun";
import { attachBackup } from "./backup";
import { Connection } from "./connection";
import { Dock } from "./dock";
import { DockPanel } from "./dock_panel";
import { attachInlineCode } from "./inline_code";
import { LessonFlow } from "./lesson_flow";
import { attachLessonKeys } from "./lesson_keys";
import { attachNotebookState } from "./notebook_state";
import { getLanguage, isCodeCell } from "./notebooks";
import { listPlaceholders, registerPlaceholder } from "./placeholder";
import { attachRecord } from "./record";
import { usesHasim } from "./usage";
import { disconnectWidgets, widgetsPlugin } from "./widgets";

/** Resolve once a cell uses hasim, or shows a Board that an imported module has created. */
async function waitForHasim({ content: notebook, context }: NotebookPanel): Promise<void> {
  await context.ready;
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

async function attachNotebook(app: JupyterFrontEnd, panel: NotebookPanel): Promise<void> {
  registerPlaceholder(panel.content.rendermime); // before the first rendering of the cells
  await waitForHasim(panel);
  if (panel.isDisposed) return;
  panel.addClass("hasim-notebook");
  panel.node.lang = getLanguage(panel);
  const connection = new Connection(panel, app.serviceManager.contents);
  connection.kernelEnded.connect(() => disconnectWidgets(panel.context));
  const flow = new LessonFlow(panel, connection);
  const dock = new Dock(app, panel, new DockPanel(app, panel), connection, () => flow.resume());
  attachRecord(panel.context.model, connection);
  attachNotebookState(app, panel, connection, () => flow.scrollToStop());
  attachLessonKeys(app, panel, flow);
  attachInlineCode(panel);
  const autorun = attachAutorun(
    app,
    panel,
    connection,
    flow,
    attachBackup(app, panel, connection, () => dock.restore()),
  );
  connection.open();
  await autorun;
}

const notebookPlugin: JupyterFrontEndPlugin<void> = {
  id: "hasim:notebook",
  description: "Shows the Board beside a notebook, and keeps the learner's work.",
  autoStart: true,
  activate(app) {
    // Voila loads extensions too, but opens no documents. There, a Board stays in the output of its cell.
    app.docRegistry?.addWidgetExtension("Notebook", {
      createNew: (panel) => void attachNotebook(app, panel as NotebookPanel),
    });
  },
};

export default [widgetsPlugin, notebookPlugin];
