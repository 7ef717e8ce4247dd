// The caption of the cluster view: the headline of a step, and an expandable list of its events that overlays the diagram.

import { createButton, createElement } from "./dom.js";

/** Create the caption. `onSelect` receives the index of the frame whose events were clicked. */
export function createCaption({ onSelect, onReplay }) {
  const element = createElement("div", "hasim-caption"), headline = createElement("div", "hasim-headline");
  const clock = createElement("time", "hasim-clock"), disclosure = createElement("details", "hasim-caption-events");
  const toggle = createElement("summary", ""), overlay = createElement("div", "hasim-event-list"), list = createElement("ol", "");
  const replay = createButton("hasim-replay", "", () => { close(); onReplay(); });
  overlay.append(list, replay);
  disclosure.append(toggle, overlay);
  element.append(headline, clock, disclosure);
  let animationId = "", isOnScreen = false, current = 0, played = 0;

  function close() {
    if (overlay.contains(document.activeElement)) toggle.focus();
    disclosure.open = false;
  }

  function closeOnOutsideEvent(event) {
    if (!disclosure.contains(event.target)) disclosure.open = false;
  }

  function handleKey(event) {
    if (!disclosure.contains(event.target)) return;
    const isDismissal = event.key === "Escape" && disclosure.open;
    if (isDismissal) close();
    // JupyterLab and the Board have their own shortcuts for these keys.
    if (isDismissal || (!event.shiftKey && ["Enter", " "].includes(event.key))) event.stopImmediatePropagation();
  }

  // The cell output also contains the headline, so that it is saved with the notebook. Hide that copy while this one is on screen.
  const duplicateStyle = document.head.appendChild(document.createElement("style"));
  function hideDuplicate() {
    const selector = `.hasim-result[data-hasim-animation="${animationId}"] > figcaption`;
    duplicateStyle.textContent = isOnScreen && animationId ? `${selector}{visibility:hidden}` : "";
  }
  const observer = new IntersectionObserver((entries) => { isOnScreen = entries.at(-1).isIntersecting; hideDuplicate(); });
  observer.observe(element);
  const listeners = new AbortController(), options = { capture: true, signal: listeners.signal };
  window.addEventListener("keydown", handleKey, options);
  for (const type of ["pointerdown", "focusin"]) window.addEventListener(type, closeOnOutsideEvent, options);

  function createItem(frame, index) {
    const item = createElement("li", ""), button = createButton("", "", () => onSelect(index));
    button.dataset.frame = index;
    for (const event of frame.events?.length ? frame.events : [frame])
      button.append(createElement("time", "", event.clock), " ", createElement("span", "", event.text), " ");
    item.append(button);
    return item;
  }

  function markItems() {
    for (const [index, item] of [...list.children].entries()) {
      item.firstChild.setAttribute("aria-current", index === current ? "step" : "false");
      item.classList.toggle("upcoming", index > played);
    }
  }

  return {
    element,

    /** List the events of a new animation. */
    update({ frames, labels, question, animation_id: id, from_cell: isFromCell }) {
      const hasEvents = !question && frames.some((frame) => frame.text);
      if (!hasEvents || list.contains(document.activeElement)) close();
      disclosure.hidden = !hasEvents;
      list.replaceChildren(...(hasEvents ? frames.map(createItem) : []));
      markItems();
      replay.hidden = frames.length < 2;
      [toggle.textContent, replay.textContent] = [labels.events, labels.replay];
      animationId = isFromCell ? id : ""; // changing a style sheet is slow
      hideDuplicate();
    },

    /** Show the text of one frame, or the headline if `isResult`. The events of frames after `lastPlayed` are hidden. */
    show(data, index, { isResult, lastPlayed, hint }) {
      const frame = data.frames[index], text = (isResult && data.summary) || frame.text || data.summary || hint;
      clock.textContent = frame.clock;
      headline.replaceChildren(data.question ? createElement("strong", "hasim-question", data.question) : text);
      if (isResult && data.translation) headline.append(createElement("p", "", data.translation));
      [current, played] = [index, lastPlayed];
      markItems();
    },

    dispose() {
      listeners.abort();
      observer.disconnect();
      duplicateStyle.remove();
    },
  };
}
