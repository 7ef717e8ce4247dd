// The figure in the Plots tab. The page requests it for its own size and theme, so nothing is rendered for a hidden tab.

const RETRY_DELAY_MS = 100; // after a resize, or while the kernel runs a cell
const LARGE_MODE_HEIGHT_PX = 540; // in large mode, the figure is enlarged as if the window had this height
const MIN_WIDTH_PX = 400; // a smaller tab scales the image down
const MIN_HEIGHT_PX = 150;
const LEGIBLE_HEIGHT_PX = 200; // enlarging leaves the figure at least this high

const getKey = ({ revision, width, height, ratio, dark }) => [revision, width, height, ratio, dark].join();

/** A new image replaces the old one once it is decoded. */
function render({ model, el }) {
  let requestedKey = "", timer = 0;
  let box = { width: 0, height: 0 }; // cached, because measuring would force a layout before the first frame
  el.tabIndex = 0; // allow scrolling with the keyboard
  el.setAttribute("aria-busy", "true");

  function update(delayMs) {
    if (!box.height) { // hidden: request the plot again when the tab is opened
      clearTimeout(timer);
      requestedKey = "";
      return el.setAttribute("aria-busy", "true");
    }
    const zoom = el.closest(".hasim-large") ? Math.max(1, Math.min(innerHeight / LARGE_MODE_HEIGHT_PX, box.width / MIN_WIDTH_PX, box.height / LEGIBLE_HEIGHT_PX)) : 1;
    const request = {
      revision: model.get("revision"),
      width: Math.max(Math.round(box.width / zoom), MIN_WIDTH_PX), height: Math.max(Math.round(box.height / zoom), MIN_HEIGHT_PX),
      ratio: zoom * devicePixelRatio, dark: document.body.dataset.jpThemeLight === "false",
    };
    if (getKey(request) === requestedKey) return;
    requestedKey = getKey(request);
    el.setAttribute("aria-busy", "true");
    clearTimeout(timer);
    timer = setTimeout(() => { if (!el.closest(".hasim-disconnected")) model.send({ plot: request }); }, delayMs);
  }

  async function receive({ plot, retry, status, src, alt, width, download }) {
    if (download && el.offsetParent) Object.assign(document.createElement("a"), { href: src, download }).click();
    if (!plot || getKey(plot) !== requestedKey) return;
    if (retry) {
      requestedKey = "";
      return update(RETRY_DELAY_MS);
    }
    const content = src ? Object.assign(new Image(), { src, alt }, width ? { width } : {}) : new Text(status);
    if (src) await content.decode().catch(() => {});
    if (getKey(plot) !== requestedKey) return;
    el.replaceChildren(content);
    el.setAttribute("aria-busy", "false");
  }

  const updateNow = () => update(0);
  const sizeObserver = new ResizeObserver(() => { box = { width: el.offsetWidth, height: el.offsetHeight }; update(RETRY_DELAY_MS); });
  const themeObserver = new MutationObserver(updateNow);
  sizeObserver.observe(el, { box: "border-box" });
  themeObserver.observe(document.body, { attributeFilter: ["data-jp-theme-light"] });
  model.on("change:revision", updateNow);
  model.on("msg:custom", receive);
  return () => {
    clearTimeout(timer);
    for (const observer of [sizeObserver, themeObserver]) observer.disconnect();
    model.off("change:revision", updateNow);
    model.off("msg:custom", receive);
  };
}

export default { render };
