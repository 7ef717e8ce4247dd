// A minimal Module Federation container, so that the extension needs no webpack build. JupyterLab's loader calls only
// `init` and `get`. `init` receives the scope with the modules that JupyterLab shares.
(() => {
  const scriptUrl = document.currentScript.src;
  let sharedScope;
  const loadShared = async (name) => {
    const newest = Object.keys(sharedScope[name]).sort((a, b) => a.localeCompare(b, undefined, { numeric: true })).pop();
    return (await sharedScope[name][newest].get())();
  };
  window._JUPYTERLAB ??= {};
  window._JUPYTERLAB.hasim = {
    loadShared, // for the terminal widget, which is not loaded as an extension
    init(scope) { sharedScope = scope; },
    async get() {
      const loadSibling = (name) => import(new URL(`${name}${new URL(scriptUrl).search}`, scriptUrl));
      const [lumino, dock, ...others] = await Promise.all(
        [loadShared("@lumino/widgets"), ...["dock.js", "autorun.js", "notebook_state.js", "predict_cells.js", "record.js"].map(loadSibling)]);
      return () => ({ __esModule: true, default: [dock.default(lumino), ...others.map((module) => module.default)] });
    },
  };
})();
