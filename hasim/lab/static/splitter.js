// The handle between the diagram and the tabs. `share` is the diagram's percentage of the space that they share.

const MIN_PERCENT = 25, MAX_PERCENT = 85, KEY_STEP_PERCENT = 5;

function render({ model, el }) {
  el.tabIndex = 0;
  const attributes = { role: "separator", "aria-label": model.get("label"), "aria-valuemin": MIN_PERCENT, "aria-valuemax": MAX_PERCENT };
  for (const [name, value] of Object.entries(attributes)) el.setAttribute(name, value);

  function apply() {
    el.setAttribute("aria-valuenow", model.get("share"));
    el.parentElement?.style.setProperty("--hasim-share", `${model.get("share")}%`);
  }

  const resize = (share) => model.set("share", Math.round(Math.min(MAX_PERCENT, Math.max(MIN_PERCENT, share))));
  el.onpointerdown = (event) => el.setPointerCapture(event.pointerId);
  el.onpointermove = (event) => {
    if (!el.hasPointerCapture(event.pointerId)) return;
    const box = el.parentElement.getBoundingClientRect(), isRow = el.offsetHeight > el.offsetWidth;
    resize(100 * (isRow ? (event.clientX - box.left) / box.width : (event.clientY - box.top) / box.height));
  };
  el.onlostpointercapture = () => model.save_changes();
  el.onkeydown = (event) => {
    const direction = { ArrowUp: -1, ArrowLeft: -1, ArrowDown: 1, ArrowRight: 1 }[event.key];
    if (!direction) return;
    event.preventDefault();
    event.stopPropagation();
    resize(model.get("share") + direction * KEY_STEP_PERCENT);
    model.save_changes();
  };
  const attachObserver = new ResizeObserver(apply); // the parent is unknown until the handle is attached
  attachObserver.observe(el);
  model.on("change:share", apply);
  apply();
  return () => {
    attachObserver.disconnect();
    model.off("change:share", apply);
  };
}

export default { render };
