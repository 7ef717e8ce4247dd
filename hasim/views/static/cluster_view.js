// The entry point of the cluster view widget, which plays the frames from `hasim.views.animation.serialize`.
// Python loads cluster_view.bundle.js. Run `npm run build` after changing this module or one that it imports.

import { createCaption } from "./caption.js";
import { createElement } from "./dom.js";
import { createRenderer } from "./renderer.js";

const prefersReducedMotion = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

function render({ model, el }) {
  const root = createElement("section", "hasim-board hasim-cluster-view");
  root.dataset.hasimBoard = model.get("board");
  root.tabIndex = 0;
  root.setAttribute("role", "region");
  const [viewport, announcement] = ["hasim-viewport", "hasim-announcement"].map((name) => createElement("div", name));
  const caption = createCaption({
    onSelect: (index) => { stop(); drawFrame(index, measureResources(), index === data.frames.length - 1); },
    onReplay: () => play(),
  });
  announcement.setAttribute("role", "status");
  root.append(caption.element, viewport, announcement);
  el.append(root);
  const hiddenResultStyle = document.head.appendChild(document.createElement("style"));
  let data = model.get("view_data"), current = -1, timer = 0, isSkipped = false;
  let lastPlayed = 0; // the captions of later frames are hidden in the frame list
  let isResultShown = false;
  const isPlaying = () => root.dataset.hasimPlaying === "true";
  const isLarge = () => root.closest(".hasim-large") !== null;
  const renderer = createRenderer(viewport);

  function hideScores() {
    model.set("scores", {});
    model.save_changes();
    root.focus({ preventScroll: true });
  }

  /** Return the RenderContext of a frame. The scores apply only to the last frame of a completed step. */
  function createContext(index, isResult) {
    const frame = data.frames[index], scores = model.get("scores");
    const isIncomplete = data.incomplete, hasScores = !isIncomplete && index === data.frames.length - 1;
    return { frame, labels: data.labels, moved: isResult ? data.moved : {}, scores, hasScores, hideScores, isResult, isIncomplete };
  }

  // Replacing an element while the pointer is down on it would lose the click, so defer static frames until the release.
  let isPressed = false, isDrawDeferred = false;
  const listeners = new AbortController();
  viewport.addEventListener("pointerdown", ({ button }) => { isPressed = button === 0; });
  for (const type of ["pointerup", "pointercancel"])
    window.addEventListener(type, () => {
      isPressed = false;
      if (isDrawDeferred) setTimeout(drawDiagram); // after the click event
    }, { capture: true, signal: listeners.signal });

  function drawDiagram(previousBoxes) {
    isDrawDeferred = isPressed && data.skip_animation;
    if (isDrawDeferred) return;
    if (data.placeholder) viewport.replaceChildren(createElement("div", "hasim-diagram-placeholder", data.placeholder));
    else renderer.show(createContext(current, isResultShown), previousBoxes);
  }

  /** Choose one scale for all frames. This is skipped while the step is still being computed. */
  function rescale() {
    const frames = data.placeholder || data.incomplete || data.frames.length < 2 ? [] : data.frames;
    renderer.rescale(frames.map((_, index) => createContext(index, index === frames.length - 1)));
  }

  function redraw() {
    if (data !== model.get("view_data")) return; // `update` is about to run
    rescale();
    drawDiagram();
  }

  /** Return the start positions for the next frame's movement. Call this before changing the DOM, to avoid a forced layout. */
  const measureResources = () => (prefersReducedMotion() ? null : renderer.measureResources());

  /** Draw a frame. `previousBoxes` is the result of `measureResources`, or null for no movement. */
  function drawFrame(index, previousBoxes, isResult = false) {
    const frame = data.frames[index];
    current = index;
    root.dataset.hasimTime = frame.time;
    caption.show(data, index, { isResult, lastPlayed, hint: data.placeholder || isLarge() ? "" : data.labels.hint });
    isResultShown = isResult;
    drawDiagram(previousBoxes);
  }

  function stop() {
    clearTimeout(timer);
    timer = 0;
    lastPlayed = data.frames.length - 1;
    root.dataset.hasimPlaying = String(data.incomplete);
    hiddenResultStyle.textContent = "";
  }

  function advance() {
    lastPlayed = Math.max(lastPlayed, current + 1);
    if (current < data.frames.length - 1) drawFrame(current + 1, measureResources());
    scheduleNextFrame();
  }

  function scheduleNextFrame() {
    clearTimeout(timer);
    if (current < data.frames.length - 1) timer = setTimeout(advance, data.frames[current].duration);
    else if (data.incomplete) timer = setTimeout(scheduleNextFrame, 200);
    else if (renderer.getMoveTimeLeft() > 0) timer = setTimeout(showResult, renderer.getMoveTimeLeft());
    else showResult();
  }

  function markPlaying() {
    root.dataset.hasimPlaying = "true";
    if (data.from_cell) { // hide the cell's result and the text that explains it until the animation has ended
      const result = `.hasim-result[data-hasim-animation="${data.animation_id}"]`;
      hiddenResultStyle.textContent = `${result},.jp-Cell:has(${result})+.jp-MarkdownCell .jp-MarkdownOutput{visibility:hidden}`;
    }
  }

  function play(previousBoxes) {
    if (prefersReducedMotion() || data.frames.length < 2 && !data.incomplete) return showResult();
    markPlaying();
    drawFrame(0, previousBoxes);
    scheduleNextFrame();
  }

  /** Stop the animation and draw its last frame. */
  function showResult() {
    stop();
    drawFrame(data.frames.length - 1, null, true);
  }

  /** Update the last frame to the time of the running clock, without changing the event list or the live region. */
  function showPresent() {
    const { number, frame } = model.get("present") ?? {}, last = data.frames.length - 1;
    if (number !== data.number || frame.time < data.frames[last].time) return;
    Object.assign(data.frames[last], frame);
    if (current === last && !isPlaying()) drawFrame(last, null, true);
  }

  function update(isFirst) {
    const isContinuation = !isFirst && data.number === model.get("view_data").number;
    data = model.get("view_data");
    const previousBoxes = isContinuation || data.skip_animation ? null : measureResources();
    if (!isContinuation) lastPlayed = 0;
    root.dataset.hasimStage = data.session;
    root.dataset.hasimAnimation = data.animation_id;
    root.lang = data.lang;
    root.setAttribute("aria-label", data.labels.region);
    caption.update(data);
    rescale();
    if (announcement.textContent !== data.summary) announcement.textContent = data.summary;
    isSkipped = isSkipped && isContinuation;
    if (isFirst || isSkipped || data.skip_animation || prefersReducedMotion()) showResult();
    else if (isContinuation) { current = Math.min(current, data.frames.length - 1); markPlaying(); scheduleNextFrame(); }
    else play(previousBoxes);
  }

  function skip(event) {
    if (!isPlaying() || (event.type === "keydown" && event.key !== "Escape")) return;
    if (event.type === "keydown") event.stopImmediatePropagation(); // this Escape must not close anything else
    if (event.type === "click" && !viewport.contains(event.target)) return;
    if (event.type === "click") event.stopPropagation();
    isSkipped = true;
    showResult();
  }
  const resizeObserver = new ResizeObserver(redraw);
  resizeObserver.observe(viewport);
  window.addEventListener("keydown", skip, { capture: true });
  root.addEventListener("click", skip, { capture: true });

  /** Let the browser paint the first frame of a step before the rest of the animation is measured. */
  let paintTimer = null;
  function onChange() {
    if (paintTimer) return;
    update(false);
    if (!data.incomplete || document.hidden) return;
    const resume = () => {
      clearTimeout(paintTimer);
      paintTimer = null;
      if (!listeners.signal.aborted && data !== model.get("view_data")) onChange();
    };
    paintTimer = setTimeout(resume, 200); // the page may be hidden before its next frame
    requestAnimationFrame(() => setTimeout(resume));
  }
  model.on("change:view_data", onChange);
  model.on("change:present", showPresent);
  model.on("change:scores", redraw);
  update(true);
  showPresent();
  return () => {
    stop();
    hiddenResultStyle.remove();
    caption.dispose();
    resizeObserver.disconnect();
    listeners.abort();
    window.removeEventListener("keydown", skip, { capture: true });
    model.off("change:view_data", onChange);
    model.off("change:present", showPresent);
    model.off("change:scores", redraw);
  };
}

export default { render };
