// The figure in the Plots tab. The page requests it for its own size and theme, so a hidden tab costs nothing.

const PLOT_DELAY = 300; // ms without a change or a click before the kernel is asked to render
const MIN_WIDTH = 400; // px; a smaller tab scales the image down
const MIN_HEIGHT = 150;

const getKey = ({ revision, width, height, ratio, dark }) => [revision, width, height, ratio, dark].join();

/** A new image replaces the old one once it is decoded and the diagram's animation has ended. */
function render({ model, el }) {
  let wantedKey = "", pending = null, ready = null, timer = 0;
  let box = { width: 0, height: 0 }; // cached, because measuring would force a layout before the first frame
  el.tabIndex = 0; // it may scroll
  el.setAttribute("aria-busy", "true");

  function update() {
    if (!box.height) { // hidden: request the plot again when the tab is opened
      [pending, ready, wantedKey] = [null, null, ""];
      return el.setAttribute("aria-busy", "true");
    }
    const request = {
      revision: model.get("revision"),
      width: Math.max(Math.round(box.width), MIN_WIDTH), height: Math.max(Math.round(box.height), MIN_HEIGHT),
      ratio: Math.max(2, devicePixelRatio), dark: document.body.dataset.jpThemeLight === "false",
    };
    if (getKey(request) === wantedKey) return;
    wantedKey = getKey(request);
    ready = null;
    pending = request;
    el.setAttribute("aria-busy", "true");
    postpone();
  }

  function postpone() {
    clearTimeout(timer);
    timer = setTimeout(() => {
      if (pending && !el.closest(".hasim-disconnected")) model.send({ plot: pending });
      pending = null;
    }, PLOT_DELAY);
  }

  async function receive({ plot, retry, status, src, alt, width, download }) {
    if (download && el.offsetParent) Object.assign(document.createElement("a"), { href: src, download }).click();
    if (!plot || getKey(plot) !== wantedKey) return;
    if (retry) {
      wantedKey = "";
      return update();
    }
    const content = src ? Object.assign(new Image(), { src, alt }, width ? { width } : {}) : new Text(status);
    if (src) await content.decode().catch(() => {});
    if (getKey(plot) !== wantedKey) return;
    ready = content;
    reveal();
  }

  function reveal() {
    if (!ready) return;
    const board = el.closest(".hasim-controls");
    if (board?.querySelector('[data-hasim-playing="true"]'))
      return animationObserver.observe(board, { subtree: true, attributeFilter: ["data-hasim-playing"] });
    animationObserver.disconnect();
    el.replaceChildren(ready);
    el.setAttribute("aria-busy", "false");
    ready = null;
  }

  const animationObserver = new MutationObserver(reveal);
  const sizeObserver = new ResizeObserver(() => { box = { width: el.offsetWidth, height: el.offsetHeight }; update(); });
  const themeObserver = new MutationObserver(update);
  sizeObserver.observe(el, { box: "border-box" });
  themeObserver.observe(document.body, { attributeFilter: ["data-jp-theme-light"] });
  model.on("change:revision", update);
  model.on("msg:custom", receive);
  window.addEventListener("click", postpone, { capture: true });
  return () => {
    window.removeEventListener("click", postpone, { capture: true });
    clearTimeout(timer);
    for (const observer of [animationObserver, sizeObserver, themeObserver]) observer.disconnect();
    model.off("change:revision", update);
    model.off("msg:custom", receive);
  };
}

export default { render };
