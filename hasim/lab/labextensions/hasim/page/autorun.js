// Runs the first cell of a lesson when it opens, so that the cluster appears without a key press.
// Enabled by the page option `hasimAutorun`, which Binder and the JupyterLite site set.

const isEnabled = () => {
  const config = document.getElementById("jupyter-config-data");
  return !!config && !!JSON.parse(config.textContent).hasimAutorun;
};

/** Run the first cell and select the next one, unless any cell has run or is running. */
async function runFirstCell(app, panel, context) {
  await Promise.all([context.ready, panel.sessionContext.ready, panel.revealed]);
  const notebook = panel.content, cells = notebook.widgets.map((cell) => cell.model);
  const first = cells.findIndex((cell) => cell.type === "code");
  const hasOutput = cells.some((cell) => cell.type === "code" && cell.outputs.length);
  if (first < 0 || hasOutput || !cells[first].sharedModel.getSource().startsWith("from hasim")) return;
  const isRunning = notebook.widgets.some((cell) => cell.inputArea?.promptNode?.textContent.includes("*"));
  if (isRunning || app.shell.currentWidget !== panel) return;
  notebook.activeCellIndex = first;
  await app.commands.execute("notebook:run-cell-and-select-next");
}

export default {
  id: "hasim:autorun",
  autoStart: true,
  activate(app) {
    if (!isEnabled()) return;
    app.docRegistry?.addWidgetExtension("Notebook", {
      createNew: (panel, context) => void runFirstCell(app, panel, context).catch(() => {}), // the notebook was closed or has no kernel
    });
  },
};
