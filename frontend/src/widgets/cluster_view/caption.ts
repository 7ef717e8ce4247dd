// The caption of the cluster view.

import { createBox, createButton, createElement } from "../../dom";
import type { AnimationData, EventData } from "../../generated/messages";

/** Remove the date, the process ID, the default severity and the trailing details of a log line, so that its message fits on one line. */
export const shortenLogLine = (line: string) =>
  line
    .replace(/^.*?(?=\d\d:\d\d:\d\d)/, "")
    .replace(/ ?\[\d+\](?=:| \S+ corosync)/, "")
    .replace(/ \| .*/, "")
    .replace(/\s+(notice:?\s+)?/g, " ");

const HYPHENATED_NAME = /((?<![\w.-])(?=[\w.-]{1,24}(?![\w.-]))[a-z][\w.]*(?:-\w[\w.]*)+)/i;

/** Return the parts of a text, with an element around each name that a browser would break at a hyphen. */
const protectNames = (text: string) =>
  text.split(HYPHENATED_NAME).map((part, index) => (index % 2 ? createElement("span", "hasim-name", part) : part));

export function createCaption(signal: AbortSignal) {
  let animationId = "";
  let isOnScreen = false;
  const headline = createElement("div", "hasim-headline");
  const whyLink = createButton("hasim-why-link", "");
  whyLink.dataset.hasimLink = "why"; // handled by input_listener.ts
  const logLine = createElement("samp", "hasim-log-line");
  const text = createBox("hasim-caption-text", headline, logLine);
  const element = createBox("hasim-caption", text);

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
  signal.addEventListener("abort", () => {
    observer.disconnect();
    duplicateStyle.remove();
  });

  return {
    element,

    update(data: AnimationData) {
      animationId = data.from_cell ? data.animation_id : ""; // changing a style sheet is slow
      hideDuplicate();
    },

    /** Show the text of a frame or the headline of the result, unless a question replaces it. */
    showFrame(frame: { text: string; question: string; link: string; translation: string }) {
      text.setAttribute("aria-live", "off"); // the cluster view announces only the result
      if (frame.question) headline.replaceChildren(createElement("strong", "hasim-question", frame.question));
      else headline.replaceChildren(...protectNames(frame.text));
      if (frame.link && !frame.question) headline.append(" ", Object.assign(whyLink, { textContent: frame.link }));
      if (frame.translation) headline.append(createElement("p", "", frame.translation));
      logLine.textContent = "";
    },

    /** Show the caption and the log line of an event. */
    showEvent(event: EventData) {
      text.setAttribute("aria-live", "polite");
      headline.replaceChildren(...protectNames(event.text));
      Object.assign(logLine, { textContent: shortenLogLine(event.log), title: event.log });
    },
  };
}
