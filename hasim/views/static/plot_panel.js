// The matplotlib figure below the cluster diagram. This file is prepended to cluster_view.js.

const PLOT_DELAY = 300; // ms without a change or a click before the kernel is asked to render
const MIN_PLOT_WIDTH = 400; // px; a narrower panel scales the image down

/** Keep `element` up to date. A new image replaces the old one once it is decoded and the animation has ended. */
// biome-ignore lint/correctness/noUnusedVariables: called by cluster_view.js
function connectPlot(model, element, isPlaying) {
  let wantedKey = "", pending = null, ready = null, timer = 0;
  let box = { width: 0, height: 0 }; // cached, because measuring would force a layout before the first frame

  function update() {
    const { plot: revision, incomplete } = model.get("view_data");
    const request = {
      revision, width: Math.max(Math.round(box.width), MIN_PLOT_WIDTH), height: Math.round(box.height),
      ratio: Math.max(2, devicePixelRatio), dark: document.body.dataset.jpThemeLight === "false",
    };
    const key = incomplete || !request.height ? "" : getKey(request);
    if (key === wantedKey) return;
    wantedKey = key;
    ready = null;
    pending = key ? request : null;
    element.setAttribute("aria-busy", "true");
    postpone();
  }

  function postpone() {
    clearTimeout(timer);
    if (pending) timer = setTimeout(() => {
      if (!element.closest(".hasim-disconnected")) model.send({ plot: pending });
      pending = null;
    }, PLOT_DELAY);
  }

  const getKey = ({ revision, width, height, ratio, dark }) => [revision, width, height, ratio, dark].join();

  async function receive({ plot, invalidate, retry, status, src, alt }) {
    if (!invalidate && (!plot || getKey(plot) !== wantedKey)) return;
    if (invalidate || retry) {
      wantedKey = "";
      return update();
    }
    const content = src ? Object.assign(new Image(), { src, alt }) : new Text(status);
    if (src) await content.decode().catch(() => {});
    if (getKey(plot) !== wantedKey) return;
    ready = content;
    reveal();
  }

  function reveal() {
    if (!ready || isPlaying()) return;
    element.replaceChildren(ready);
    element.setAttribute("aria-busy", "false");
    ready = null;
  }

  const sizeObserver = new ResizeObserver(([entry]) => { box = entry.contentRect; update(); });
  const themeObserver = new MutationObserver(update);
  sizeObserver.observe(element);
  themeObserver.observe(document.body, { attributeFilter: ["data-jp-theme-light"] });
  model.on("msg:custom", receive);
  window.addEventListener("click", postpone, { capture: true });
  function disconnect() {
    window.removeEventListener("click", postpone, { capture: true });
    clearTimeout(timer);
    sizeObserver.disconnect();
    themeObserver.disconnect();
    model.off("msg:custom", receive);
  }
  return { update, reveal, disconnect };
}

