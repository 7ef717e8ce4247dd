// The caption of the cluster view, and the controls that step through the events of the last step.

import { createBox, createButton, createElement } from "../../dom";
import type { AnimationData, EventData } from "../../generated/messages";

interface CaptionOptions {
  /** Receives the position of an event, or the number of events for the result. */
  onSelect: (position: number) => void;
  onReplay: () => void;
  signal: AbortSignal;
}

const ARROW_OFFSETS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1 };

/** Remove the date, the process ID, the default severity and the trailing details of a log line, so that its message fits on one line. */
export const shortenLogLine = (line: string) =>
  line
    .replace(/^.*?(?=\d\d:\d\d:\d\d)/, "")
    .replace(/ ?\[\d+\](?=:| \S+ corosync)/, "")
    .replace(/ \| .*/, "")
    .replace(/\s+(notice:?\s+)?/g, " ");

export function createCaption({ onSelect, onReplay, signal }: CaptionOptions) {
  let animationId = "";
  let isOnScreen = false;
  let position = 0;
  let count = 0;
  let labels = { now: "", start: "" };
  const headline = createElement("div", "hasim-headline");
  const whyLink = createButton("hasim-why-link", "");
  whyLink.dataset.hasimLink = "why"; // handled by input_listener.ts
  const logLine = createElement("samp", "hasim-log-line");
  const clock = createElement("time", "hasim-clock");
  const counter = createElement("span", "hasim-step-counter");
  const select = (wanted: number) => {
    if (count && wanted >= 0 && wanted <= count) onSelect(wanted);
  };
  const back = createButton("hasim-step-back", "", () => select(position - 1));
  const next = createButton("hasim-step-next", "", () => select(position < count ? position + 1 : 0));
  const replay = createButton("hasim-replay", "", () => count && onReplay());
  const scrubber: HTMLInputElement = Object.assign(createElement("input", "hasim-scrubber"), {
    type: "range",
    min: "0",
    oninput: () => select(scrubber.valueAsNumber),
  });
  const text = createBox("hasim-caption-text", headline, logLine);
  const stepper = createBox("hasim-stepper", back, next, scrubber, counter, replay, clock);
  const element = createBox("hasim-caption", text, stepper);
  stepper.setAttribute("role", "group");

  function handleKey(event: KeyboardEvent) {
    if (!event.composedPath().includes(stepper) || event.shiftKey || event.ctrlKey || event.altKey || event.metaKey)
      return;
    const offset = ARROW_OFFSETS[event.key];
    // JupyterLab and the Board have their own shortcuts for these keys.
    if (offset || ["Enter", " ", "Home", "End"].includes(event.key)) event.stopImmediatePropagation();
    if (!offset) return;
    event.preventDefault();
    select(position + offset);
  }

  // The cell output also contains the headline, so that it is saved with the notebook. Hide that copy while this one is on screen.
  const duplicateStyle = document.head.appendChild(document.createElement("style"));
  function hideDuplicate() {
    const selector = `.hasim-result[data-hasim-animation="${animationId}"] > figcaption`;
    duplicateStyle.textContent = isOnScreen && animationId ? `${selector}{visibility:hidden}` : "";
  }
  const observer = new IntersectionObserver((entries) => {
    isOnScreen = entries[entries.length - 1].isIntersecting;
    hideDuplicate();
  });
  observer.observe(element);
  window.addEventListener("keydown", handleKey, { capture: true, signal });
  signal.addEventListener("abort", () => {
    observer.disconnect();
    duplicateStyle.remove();
  });

  /** Update the controls. The buttons are never `disabled`, because they would lose the focus. */
  function showPosition(shown: number, time: string) {
    position = Math.min(shown, count);
    clock.textContent = time;
    counter.textContent = !count ? "" : position < count ? `${position + 1}/${count}` : labels.now;
    Object.assign(scrubber, { max: count, value: position, disabled: !count });
    scrubber.setAttribute("aria-valuetext", `${counter.textContent} ${time}`);
    for (const [button, isEnabled] of [
      [back, position > 0],
      [next, count > 0],
      [replay, count > 0],
    ] as const)
      button.setAttribute("aria-disabled", String(!isEnabled));
    next.title = count && position === count ? labels.start : "";
  }

  return {
    element,

    /** Prepare the controls for an animation with `eventCount` events. */
    update(data: AnimationData, eventCount: number) {
      [labels, count] = [data.labels, eventCount];
      [back.textContent, next.textContent, replay.textContent] = [
        data.labels.back,
        data.labels.next,
        data.labels.replay,
      ];
      for (const control of [stepper, scrubber]) control.setAttribute("aria-label", data.labels.events);
      animationId = data.from_cell ? data.animation_id : ""; // changing a style sheet is slow
      hideDuplicate();
    },

    /** Show the text of a frame or the headline of the result, unless a question replaces it. */
    showFrame(frame: {
      clock: string;
      text: string;
      question: string;
      link: string;
      translation: string;
      position: number;
    }) {
      text.setAttribute("aria-live", "off"); // the cluster view announces only the result
      headline.replaceChildren(frame.question ? createElement("strong", "hasim-question", frame.question) : frame.text);
      if (frame.link && !frame.question) headline.append(" ", Object.assign(whyLink, { textContent: frame.link }));
      if (frame.translation) headline.append(createElement("p", "", frame.translation));
      logLine.textContent = "";
      showPosition(frame.position, frame.clock);
    },

    /** Show the caption and the log line of the event at `eventPosition`. */
    showEvent(event: EventData, eventPosition: number) {
      text.setAttribute("aria-live", "polite");
      headline.textContent = event.text;
      Object.assign(logLine, { textContent: shortenLogLine(event.log), title: event.log });
      showPosition(eventPosition, event.clock);
    },
  };
}
