// The matplotlib figure below the cluster diagram. This file is prepended to live.js.

const PLOT_DELAY = 300; // ms without a change or a click before the kernel is asked to render
const MIN_PLOT_WIDTH = 400; // px; a narrower panel scales the image down

/** Keep `element` up to date. A new image replaces the old one once it is decoded and the animation has ended. */
// biome-ignore lint/correctness/noUnusedVariables: called by live.js
function connectPlot(model, element, isPlaying) {
  let wanted = "", pending = null, ready = null, timer = 0;
  let box = { width: 0, height: 0 }; // cached, because measuring would force a layout before the first frame

  function update() {
    const { plot: revision, open } = model.get("shown");
    const request = {
      revision, width: Math.max(Math.round(box.width), MIN_PLOT_WIDTH), height: Math.round(box.height),
      ratio: Math.max(2, devicePixelRatio), dark: document.body.dataset.jpThemeLight === "false",
    };
    const key = open || !request.height ? "" : getKey(request);
    if (key === wanted) return;
    wanted = key;
    ready = null;
    pending = key ? request : null;
    element.setAttribute("aria-busy", "true");
    postpone();
  }

  function postpone() {
    clearTimeout(timer);
    if (pending) timer = setTimeout(() => {
      if (!element.closest(".hasim-gone")) model.send({ plot: pending });
      pending = null;
    }, PLOT_DELAY);
  }

  const getKey = ({ revision, width, height, ratio, dark }) => [revision, width, height, ratio, dark].join();

  async function receive({ plot, invalidate, retry, status, src, alt }) {
    if (!invalidate && (!plot || getKey(plot) !== wanted)) return;
    if (invalidate || retry) {
      wanted = "";
      return update();
    }
    const content = src ? Object.assign(new Image(), { src, alt }) : new Text(status);
    if (src) await content.decode().catch(() => {});
    if (getKey(plot) !== wanted) return;
    ready = content;
    reveal();
  }

  function reveal() {
    if (!ready || isPlaying()) return;
    element.replaceChildren(ready);
    element.setAttribute("aria-busy", "false");
    ready = null;
  }

  const size = new ResizeObserver(([entry]) => { box = entry.contentRect; update(); }), theme = new MutationObserver(update);
  size.observe(element);
  theme.observe(document.body, { attributeFilter: ["data-jp-theme-light"] });
  model.on("msg:custom", receive);
  window.addEventListener("click", postpone, { capture: true });
  function disconnect() {
    window.removeEventListener("click", postpone, { capture: true });
    clearTimeout(timer);
    size.disconnect();
    theme.disconnect();
    model.off("msg:custom", receive);
  }
  return { update, reveal, disconnect };
}

