// The entry point of the cluster view widget, which plays the frames from `hasim.views.diagram.serialize`.

import { createElement } from "../../dom";
import type { AnimationData, ClusterWidgetState, SceneData, SceneEventData } from "../../generated/messages";
import { publishMoment, SEEK_EVENT, type Seek } from "../moment";
import type { ViewContext } from "../view";
import { createCaption } from "./caption";
import type { RenderContext } from "./diagram";
import { createRenderer, type ResourceBoxes } from "./renderer";
import { fitOutput } from "./room";
import {
  applyPresent,
  collectSlots,
  hasArrivals,
  listEvents,
  locateFrame,
  recallFencing,
  resolveSeek,
  type Slots,
} from "./steps";
import { attachTermTooltips } from "./terms";

const prefersReducedMotion = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

export function render(context: ViewContext<ClusterWidgetState>): void {
  let onData: ((data: AnimationData) => void) | undefined;
  function receive() {
    const data = context.model.get("view_data");
    if (!data?.frames.length) return; // the kernel creates the model before the first animation
    if (onData) onData(data);
    else onData = createPlayer(context, data);
  }
  context.model.on("change:view_data", receive);
  receive();
}

/** Keep the label of the Move button, whose next target reveals the result, until the returned function is called. */
function holdMoveLabel(view: HTMLElement): (() => void) | undefined {
  const button = view.closest(".hasim-controls")?.querySelector<HTMLElement>(".hasim-action-move");
  if (!button) return;
  const label = button.textContent ?? "";
  const observer = new MutationObserver(() => {
    if (button.textContent !== label) button.dataset.hasimHeldLabel = label;
  });
  observer.observe(button, { childList: true });
  return () => {
    observer.disconnect();
    delete button.dataset.hasimHeldLabel;
  };
}

/** Show the result of the `latest` animation, and return the function that receives the following ones. */
function createPlayer({ model, el, signal }: ViewContext<ClusterWidgetState>, latest: AnimationData) {
  const root = createElement("section", "hasim-board hasim-cluster-view");
  root.tabIndex = 0;
  root.setAttribute("role", "region");
  const [viewport, announcement] = ["hasim-viewport", "hasim-announcement"].map((name) => createElement("div", name));
  const caption = createCaption(signal);
  announcement.setAttribute("role", "status");
  root.append(caption.element, viewport, announcement);
  el.append(root);
  attachTermTooltips(root, signal);
  const hiddenResultStyle = document.head.appendChild(document.createElement("style"));
  let source = latest; // the animation on screen
  let data = source; // the same, with the present state applied
  let current = -1;
  let timer = 0;
  let isSkipped = false;
  let events: SceneEventData[] = [];
  let slots: Slots | null = null;
  let currentEvent: SceneEventData | null = null; // the event that the learner has stepped to
  let isResultShown = false;
  let shownPosition = 0;
  let isSeeking = false; // whether the kernel has been asked for the events of another step
  let queuedSeek: Seek | null = null;
  let releaseMoveLabel: (() => void) | undefined;
  const isPlaying = () => root.dataset.hasimPlaying === "true";
  const isLarge = () => root.closest(".hasim-large") !== null;
  const renderer = createRenderer(viewport);

  /** Return the RenderContext of a frame or event. The scores apply only to the last frame of a completed step. */
  function createContext(frame: SceneData, isResult: boolean): RenderContext {
    const isIncomplete = data.incomplete;
    const hasScores = !isIncomplete && frame === data.frames.at(-1);
    const [moved, reserved] = isResult ? [data.moved, null] : [{}, slots];
    return {
      frame: isResult ? recallFencing(frame, events, data.rebooted) : frame,
      labels: data.labels,
      moved,
      rebooted: isResult ? data.rebooted : [],
      slots: reserved,
      scores: model.get("scores"),
      hasScores,
      selected: model.get("selected"),
      isResult,
      isIncomplete,
    };
  }

  // Replacing an element while the pointer is down on it would lose the click, so defer static frames until the release.
  let isPressed = false;
  let isDrawDeferred = false;
  viewport.addEventListener("pointerdown", ({ button }) => {
    isPressed = button === 0;
  });
  for (const type of ["pointerup", "pointercancel"])
    window.addEventListener(
      type,
      () => {
        isPressed = false;
        if (isDrawDeferred) setTimeout(() => drawDiagram()); // after the click event
      },
      { capture: true, signal },
    );

  function drawDiagram(previousBoxes?: ResourceBoxes | null) {
    isDrawDeferred = isPressed && data.skip_animation;
    if (isDrawDeferred) return;
    if (data.placeholder) viewport.replaceChildren(createElement("div", "hasim-diagram-placeholder", data.placeholder));
    else renderer.show(createContext(currentEvent ?? data.frames[current], isResultShown), previousBoxes);
  }

  function redraw() {
    if (source !== model.get("view_data")) return; // `update` is about to run
    drawDiagram();
  }

  /** Return the start positions for the next frame's movement. Call this before changing the DOM, to avoid a forced layout. */
  const measureResources = () => (prefersReducedMotion() ? null : renderer.measureResources());

  /** Draw a frame. `previousBoxes` is the result of `measureResources`, or null for no movement. */
  function drawFrame(index: number, previousBoxes: ResourceBoxes | null, isResult = false) {
    const frame = data.frames[index];
    const hint = data.placeholder || isLarge() ? "" : data.labels.hint;
    [current, currentEvent, isResultShown] = [index, null, isResult];
    Object.assign(root.dataset, { hasimStepping: "false", hasimTime: frame.time });
    caption.showFrame({
      text: (isResult && data.summary) || frame.text || data.summary || hint,
      question: data.question,
      link: isResult && (data.summary || frame.client?.served === false) ? data.labels.why : "",
      translation: isResult ? data.translation : "",
    });
    showMoment(frame, index, isResult ? events.length : locateFrame(data.frames, index));
    drawDiagram(previousBoxes);
  }

  /** Stop the animation at an event. The position after the last event is the result. */
  function showEvent(position: number) {
    const previousBoxes = measureResources();
    stop();
    isSkipped = true;
    if (position >= events.length) return drawFrame(data.frames.length - 1, previousBoxes, true);
    [currentEvent, isResultShown] = [events[position], false];
    Object.assign(root.dataset, { hasimStepping: "true", hasimTime: currentEvent.time });
    caption.showEvent(currentEvent);
    showMoment(currentEvent, data.frames.length + position, position);
    drawDiagram(previousBoxes);
  }

  function showMoment({ time, clock }: SceneData, index: number, position: number) {
    shownPosition = position;
    const canGoBack = position > 0 || data.has_earlier;
    publishMoment(root, { revision: data.revision, index, time, clock, position, count: events.length, canGoBack });
  }

  function seek(wanted: Seek) {
    if (data.incomplete) return;
    queuedSeek = isSeeking ? wanted : null;
    if (isSeeking) return;
    const target = resolveSeek(wanted, shownPosition, events, data);
    if (typeof target !== "number") {
      isSeeking = true;
      model.send(target);
    } else if (target !== shownPosition || isPlaying()) showEvent(target);
  }

  function stop() {
    clearTimeout(timer);
    timer = 0;
    root.dataset.hasimPlaying = String(data.incomplete);
    hiddenResultStyle.textContent = "";
    releaseMoveLabel?.();
    releaseMoveLabel = undefined;
  }

  function advance() {
    if (current < data.frames.length - 1) drawFrame(current + 1, measureResources());
    scheduleNextFrame();
  }

  function scheduleNextFrame() {
    clearTimeout(timer);
    if (current < data.frames.length - 1) timer = window.setTimeout(advance, data.frames[current].duration);
    else if (data.incomplete)
      return; // `update` continues when the other frames arrive
    else if (renderer.getMoveTimeLeft() > 0) timer = window.setTimeout(scheduleNextFrame, renderer.getMoveTimeLeft());
    else showResult(measureResources());
  }

  function markPlaying() {
    root.dataset.hasimPlaying = "true";
    releaseMoveLabel ??= holdMoveLabel(root);
    if (data.from_cell) {
      // hide the cell's result and the text that explains it until the animation has ended
      const result = `.hasim-result[data-hasim-animation="${data.animation_id}"]`;
      hiddenResultStyle.textContent = `${result},.jp-Cell:has(${result})+.jp-MarkdownCell .jp-MarkdownOutput{visibility:hidden}`;
    }
  }

  function play(previousBoxes: ResourceBoxes | null = null) {
    if (prefersReducedMotion() || (data.frames.length < 2 && !data.incomplete)) return showResult();
    markPlaying();
    drawFrame(0, previousBoxes);
    scheduleNextFrame();
  }

  /** Stop the animation and draw its last frame. */
  function showResult(previousBoxes: ResourceBoxes | null = null) {
    stop();
    drawFrame(data.frames.length - 1, previousBoxes, true);
  }

  /** Update the last frame to the time of the running clock, without changing the events or the live region. */
  function showPresent() {
    const updated = applyPresent(source, model.get("present"));
    const last = data.frames.length - 1;
    if (updated === source) return;
    data = updated;
    if (current === last && !isPlaying() && !currentEvent) drawFrame(last, null, true);
  }

  function update(isFirst: boolean) {
    const isContinuation = !isFirst && data.number === latest.number;
    const shown = currentEvent ?? data.frames[current];
    source = latest;
    data = applyPresent(source, model.get("present"));
    // Measuring forces a layout, so it is skipped for a first frame in which nothing can move.
    const canMove = !isContinuation && !data.skip_animation && shown && hasArrivals(shown, data.frames[0]);
    const previousBoxes = canMove ? measureResources() : null;
    events = data.question || data.incomplete ? [] : listEvents(source.frames);
    slots = collectSlots([...data.frames, ...events]);
    root.classList.toggle("incomplete", data.incomplete);
    root.dataset.hasimBoard = model.get("board");
    root.dataset.hasimStage = data.session;
    root.dataset.hasimAnimation = data.animation_id;
    if (root.lang !== data.lang) root.lang = data.lang; // setting it restyles every descendant
    root.setAttribute("aria-label", data.labels.region);
    caption.update(data);
    if (announcement.textContent !== data.summary) announcement.textContent = data.summary;
    isSkipped = isSkipped && isContinuation;
    const [position, queued] = [isSeeking ? data.position : null, queuedSeek];
    [isSeeking, queuedSeek] = [false, null];
    if (position !== null) {
      showEvent(position);
      if (queued) seek(queued);
    } else if (
      (isFirst && !root.closest(".hasim-replay")) ||
      isSkipped ||
      data.skip_animation ||
      prefersReducedMotion()
    )
      showResult();
    else if (isContinuation) {
      markPlaying();
      drawFrame(Math.min(current, data.frames.length - 1), null);
      scheduleNextFrame();
    } else play(previousBoxes);
  }

  function skip(event: Event) {
    const path = event.composedPath();
    const canSkip = isPlaying() && !isResultShown; // an animation that stays incomplete must not swallow all input
    if (event instanceof KeyboardEvent) {
      if (event.key !== "Escape" || !(canSkip || (currentEvent && path.includes(root)))) return;
      // This Escape must not close anything else, but a terminal and its editor need it.
      if (!(path[0] as Element).closest(".hasim-terminal")) event.stopImmediatePropagation();
    } else {
      if (!canSkip || !path.includes(viewport)) return;
      event.stopPropagation();
    }
    isSkipped = true;
    showResult();
  }

  // Drawing resizes the viewport, which an observer must not do in its own callback.
  let resizeFrame = 0;
  const resizeObserver = new ResizeObserver(() => {
    cancelAnimationFrame(resizeFrame);
    resizeFrame = requestAnimationFrame(() => {
      renderer.measureRoom();
      redraw();
      fitResult();
    });
  });
  for (const element of [root, viewport]) resizeObserver.observe(element);
  const fitResult = () => isPlaying() || currentEvent || fitOutput(root);
  const outputObserver = new MutationObserver(fitResult);
  outputObserver.observe(root.closest(".hasim-controls") ?? root, { childList: true, subtree: true });
  window.addEventListener("keydown", skip, { capture: true, signal });
  root.addEventListener(SEEK_EVENT, (event) => seek((event as CustomEvent<Seek>).detail));
  root.addEventListener("click", skip, { capture: true });
  // The view also gets the focus that a hidden button loses, which an audience need not see.
  root.addEventListener(
    "keyup",
    ({ key, target }) => key === "Tab" && root.classList.toggle("tabbed", target === root),
  );
  root.addEventListener("blur", () => root.classList.remove("tabbed"));

  /** Let the browser paint the first frame of a step before the rest of the animation is processed. */
  let paintTimer = 0;
  function onChange() {
    if (paintTimer) return;
    update(false);
    if (!data.incomplete || document.hidden) return;
    const resume = () => {
      clearTimeout(paintTimer);
      paintTimer = 0;
      if (!signal.aborted && source !== latest) onChange();
    };
    paintTimer = window.setTimeout(resume, 200); // the page may be hidden before its next frame
    requestAnimationFrame(() => setTimeout(resume));
  }
  model.on("change:present", showPresent);
  model.on("change:scores", redraw);
  model.on("change:selected", () => viewport.querySelector(".crowded, .tight") && redraw()); // else all have names
  model.on("change:opened_count", renderer.resetSizes);
  signal.addEventListener("abort", () => {
    stop();
    hiddenResultStyle.remove();
    cancelAnimationFrame(resizeFrame);
    for (const observer of [resizeObserver, outputObserver]) observer.disconnect();
  });
  update(true);
  return (received: AnimationData) => {
    latest = received;
    onChange();
  };
}
