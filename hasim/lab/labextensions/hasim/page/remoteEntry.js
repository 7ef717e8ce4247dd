// A module-federation container written by hand, so that hasim needs no JavaScript build: JupyterLab's loader only uses
// its `init` and `get`. `init` is given the scope with the modules that JupyterLab shares.
(() => {
  const here = document.currentScript.src;
  let shared;
  const take = async (name) => {
    const newest = Object.keys(shared[name]).sort((a, b) => a.localeCompare(b, undefined, { numeric: true })).pop();
    return (await shared[name][newest].get())();
  };
  window._JUPYTERLAB ??= {};
  window._JUPYTERLAB.hasim = {
    init(scope) { shared = scope; },
    async get() {
      const beside = (name) => import(new URL(`${name}${new URL(here).search}`, here));
      const [lumino, dock, ...others] = await Promise.all(
        [take("@lumino/widgets"), beside("dock.js"), beside("begin.js"), beside("asking.js")]);
      return () => ({ __esModule: true, default: [dock.default(lumino), ...others.map((each) => each.default)] });
    },
  };
})();
