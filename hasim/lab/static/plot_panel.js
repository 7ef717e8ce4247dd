// The figure in the Plots tab. The page requests it for its own size and theme, so nothing is rendered for a hidden tab.

const DEBOUNCE_DELAY_MS = 300; // the time without a change or a click before the kernel is asked to render
const MIN_WIDTH_PX = 400; // a smaller tab scales the image down
const MIN_HEIGHT_PX = 150;

const getKey = ({ revision, width, height, ratio, dark }) => [revision, width, height, ratio, dark].join();

/** A new image replaces the old one once it is decoded and the diagram's animation has ended. */
function render({ model, el }) {
  let requestedKey = "", pending = null, ready = null, timer = 0;
  let box = { width: 0, height: 0 }; // cached, because measuring would force a layout before the first frame
  el.tabIndex = 0; // allow scrolling with the keyboard
  el.setAttribute("aria-busy", "true");

  function update() {
    if (!box.height) { // hidden: request the plot again when the tab is opened
      [pending, ready, requestedKey] = [null, null, ""];
      return el.setAttribute("aria-busy", "true");
    }
    const request = {
      revision: model.get("revision"),
      width: Math.max(Math.round(box.width), MIN_WIDTH_PX), height: Math.max(Math.round(box.height), MIN_HEIGHT_PX),
      ratio: Math.max(2, devicePixelRatio), dark: document.body.dataset.jpThemeLight === "false",
    };
    if (getKey(request) === requestedKey) return;
    requestedKey = getKey(request);
    ready = null;
    pending = request;
    el.setAttribute("aria-busy", "true");
    scheduleRequest();
  }

  function scheduleRequest() {
    clearTimeout(timer);
    timer = setTimeout(() => {
      if (pending && !el.closest(".hasim-disconnected")) model.send({ plot: pending });
      pending = null;
    }, DEBOUNCE_DELAY_MS);
  }

  async function receive({ plot, retry, status, src, alt, width, download }) {
    if (download && el.offsetParent) Object.assign(document.createElement("a"), { href: src, download }).click();
    if (!plot || getKey(plot) !== requestedKey) return;
    if (retry) {
      requestedKey = "";
      return update();
    }
    const content = src ? Object.assign(new Image(), { src, alt }, width ? { width } : {}) : new Text(status);
    if (src) await content.decode().catch(() => {});
    if (getKey(plot) !== requestedKey) return;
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
  window.addEventListener("click", scheduleRequest, { capture: true });
  return () => {
    window.removeEventListener("click", scheduleRequest, { capture: true });
    clearTimeout(timer);
    for (const observer of [animationObserver, sizeObserver, themeObserver]) observer.disconnect();
    model.off("change:revision", update);
    model.off("msg:custom", receive);
  };
}

export default { render };
