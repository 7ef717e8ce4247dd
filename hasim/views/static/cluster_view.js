// The entry point of the cluster view widget, which plays the frames from `hasim.views.animation.serialize`.
// Python loads cluster_view.bundle.js. Run `npm run build` after changing this module or one that it imports.

import { createCaption } from "./caption.js";
import { createElement } from "./dom.js";
import { createRenderer } from "./renderer.js";
import { collectSlots, listEvents, locateFrame } from "./steps.js";

const prefersReducedMotion = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

function render({ model, el }) {
  const root = createElement("section", "hasim-board hasim-cluster-view");
  root.dataset.hasimBoard = model.get("board");
  root.tabIndex = 0;
  root.setAttribute("role", "region");
  const [viewport, announcement] = ["hasim-viewport", "hasim-announcement"].map((name) => createElement("div", name));
  const caption = createCaption({ onSelect: showEvent, onReplay: () => play() });
  announcement.setAttribute("role", "status");
  root.append(caption.element, viewport, announcement);
  el.append(root);
  const hiddenResultStyle = document.head.appendChild(document.createElement("style"));
  let data = model.get("view_data"), current = -1, timer = 0, isSkipped = false;
  let events = [], slots = null;
  let currentEvent = null; // the event that the learner has stepped to
  let isResultShown = false;
  const isPlaying = () => root.dataset.hasimPlaying === "true";
  const isLarge = () => root.closest(".hasim-large") !== null;
  const renderer = createRenderer(viewport);

  function hideScores() {
    model.set("scores", {});
    model.save_changes();
    root.focus({ preventScroll: true });
  }

  /** Return the RenderContext of a frame or event. The scores apply only to the last frame of a completed step. */
  function createContext(frame, isResult) {
    const isIncomplete = data.incomplete, hasScores = !isIncomplete && frame === data.frames.at(-1);
    const [moved, reserved] = isResult ? [data.moved, null] : [{}, slots];
    return { frame, labels: data.labels, moved, slots: reserved, scores: model.get("scores"), hasScores, hideScores, isResult, isIncomplete };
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
    else renderer.show(createContext(currentEvent ?? data.frames[current], isResultShown), previousBoxes);
  }

  /** Choose one scale for all frames and events. This is skipped while the step is still being computed. */
  function rescale() {
    const isAnimated = !data.placeholder && !data.incomplete && (data.frames.length > 1 || events.length > 1);
    const contexts = [...data.frames, ...events].map((frame) => createContext(frame, false));
    renderer.rescale(isAnimated ? [...contexts, createContext(data.frames.at(-1), true)] : []);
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
    const frame = data.frames[index], hint = data.placeholder || isLarge() ? "" : data.labels.hint;
    [current, currentEvent, isResultShown] = [index, null, isResult];
    Object.assign(root.dataset, { hasimStepping: "false", hasimTime: frame.time });
    caption.showFrame({
      clock: frame.clock, text: (isResult && data.summary) || frame.text || data.summary || hint, question: data.question,
      translation: isResult && data.translation, position: isResult ? events.length : locateFrame(data.frames, index),
    });
    drawDiagram(previousBoxes);
  }

  /** Stop the animation at an event. The position after the last event is the result. */
  function showEvent(position) {
    const previousBoxes = measureResources();
    stop();
    isSkipped = true;
    if (position >= events.length) return drawFrame(data.frames.length - 1, previousBoxes, true);
    [currentEvent, isResultShown] = [events[position], false];
    Object.assign(root.dataset, { hasimStepping: "true", hasimTime: currentEvent.time });
    caption.showEvent(currentEvent, position);
    drawDiagram(previousBoxes);
  }

  function stop() {
    clearTimeout(timer);
    timer = 0;
    root.dataset.hasimPlaying = String(data.incomplete);
    hiddenResultStyle.textContent = "";
  }

  function advance() {
    if (current < data.frames.length - 1) drawFrame(current + 1, measureResources());
    scheduleNextFrame();
  }

  function scheduleNextFrame() {
    clearTimeout(timer);
    if (current < data.frames.length - 1) timer = setTimeout(advance, data.frames[current].duration);
    else if (data.incomplete) timer = setTimeout(scheduleNextFrame, 200);
    else if (renderer.getMoveTimeLeft() > 0) timer = setTimeout(scheduleNextFrame, renderer.getMoveTimeLeft());
    else showResult(measureResources());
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
  function showResult(previousBoxes = null) {
    stop();
    drawFrame(data.frames.length - 1, previousBoxes, true);
  }

  /** Update the last frame to the time of the running clock, without changing the events or the live region. */
  function showPresent() {
    const { number, frame } = model.get("present") ?? {}, last = data.frames.length - 1;
    if (number !== data.number || frame.time < data.frames[last].time) return;
    Object.assign(data.frames[last], frame);
    if (current === last && !isPlaying() && !currentEvent) drawFrame(last, null, true);
  }

  function update(isFirst) {
    const isContinuation = !isFirst && data.number === model.get("view_data").number;
    data = model.get("view_data");
    const previousBoxes = isContinuation || data.skip_animation ? null : measureResources();
    events = data.question || data.incomplete ? [] : listEvents(data.frames);
    slots = collectSlots([...data.frames, ...events]);
    root.dataset.hasimStage = data.session;
    root.dataset.hasimAnimation = data.animation_id;
    root.lang = data.lang;
    root.setAttribute("aria-label", data.labels.region);
    caption.update(data, events.length);
    rescale();
    if (announcement.textContent !== data.summary) announcement.textContent = data.summary;
    isSkipped = isSkipped && isContinuation;
    if (isFirst || isSkipped || data.skip_animation || prefersReducedMotion()) showResult();
    else if (isContinuation) { markPlaying(); drawFrame(Math.min(current, data.frames.length - 1), null); scheduleNextFrame(); }
    else play(previousBoxes);
  }

  function skip(event) {
    const isLeavingEvent = currentEvent && event.type === "keydown" && root.contains(event.target);
    if (!(isPlaying() || isLeavingEvent) || (event.type === "keydown" && event.key !== "Escape")) return;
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
