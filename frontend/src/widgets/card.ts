// The card of a task or a question. The kernel sends sanitized HTML, and a task's model is also that of its terminal.

import { createBox, createButton } from "../dom";
import type { CardButton, CardState, TerminalPaneState } from "../generated/messages";
import { chooseLanguage, TEXTS } from "../texts";
import { createCardForm } from "./card_form";
import { render as renderTerminal } from "./terminal";
import { findSlot, SLOT_EVENT } from "./terminal_slot";
import { guardButtons } from "./typing_guard";
import type { ViewContext } from "./view";

const SECTIONS = ["instruction", "feedback", "details", "verdict"] as const;

export function render({ model, el, signal }: ViewContext<CardState & TerminalPaneState>): void {
  const sections = SECTIONS.map((name) => createBox(`hasim-card-${name}`));
  const [instruction, feedback, details, verdict] = sections;
  const [choices, actions, restart] = ["choices", "actions", "actions"].map((name) => createBox(`hasim-card-${name}`));
  const form = createCardForm((fields) => model.send({ fields }));
  const text = createBox("hasim-card-text", instruction, choices, feedback);
  const footer = createBox("hasim-card-footer", actions, verdict, restart);
  const terminalLink = createButton("hasim-terminal-link", "", () => model.send({ action: "terminal" }));
  const shown = new Map<HTMLElement, string>();
  let terminal: { box: HTMLElement; lifetime: AbortController } | null = null;

  /** Return whether a part needs to be redrawn. Unchanged parts keep their focus, selection, and scroll position. */
  function hasChanged(part: HTMLElement, value: string): boolean {
    const previous = shown.get(part);
    shown.set(part, value);
    return previous !== value;
  }

  function drawButtons(row: HTMLElement, buttons: CardButton[], kind: string): void {
    if (!hasChanged(row, JSON.stringify(buttons))) return;
    row.replaceChildren();
    for (const { key, label, tip, enabled, selected } of buttons) {
      const button = createButton(`hasim-${kind}-${key.split(":")[0]}`, label, () => {
        if (key === "check") form.submitChanges();
        model.send({ action: key });
        if (kind === "predict") focusNextCell();
      });
      if (row === choices) button.setAttribute("aria-pressed", String(selected));
      row.append(Object.assign(button, { value: key, title: tip, disabled: !enabled }));
    }
  }

  /** Let Shift+Enter continue after an answer in a notebook without the extension. */
  function focusNextCell(): void {
    const next = el.closest(".jp-Notebook .jp-Cell")?.nextElementSibling;
    if (!(next instanceof HTMLElement) || el.closest(".hasim-notebook")) return;
    next.focus({ preventScroll: true });
    // JupyterLab holds that cell in place, so the output of the command would push the verdict out of view.
    const growth = new ResizeObserver(() => requestAnimationFrame(() => el.scrollIntoView({ block: "nearest" })));
    growth.observe(el.closest(".jp-OutputArea") ?? el);
    for (const type of ["wheel", "pointerdown", "keydown"])
      window.addEventListener(type, () => growth.disconnect(), { capture: true, once: true, signal });
  }

  function showTerminal(isShown: boolean): void {
    if (isShown && !terminal) {
      terminal = { box: createBox(""), lifetime: new AbortController() };
      footer.before(terminal.box);
      renderTerminal({ model, el: terminal.box, signal: terminal.lifetime.signal } as ViewContext<TerminalPaneState>);
    } else if (!isShown && terminal) {
      terminal.lifetime.abort();
      terminal.box.remove();
      terminal = null;
      document.dispatchEvent(new Event(SLOT_EVENT)); // the next card may be waiting for the slot
    }
    placeTerminal();
  }

  /** Move the terminal to the Board if that has room for it, or else back to the card. */
  function placeTerminal(): void {
    if (!terminal) return void terminalLink.remove();
    const { box } = terminal;
    const slot = findSlot(model.get("board"), el, box);
    if (box.parentElement === (slot ?? el)) return;
    const focused = box.querySelector<HTMLElement>(":focus");
    if (slot) {
      box.id = `hasim-terminal-${model.get("pane_id")}`;
      terminalLink.setAttribute("aria-controls", box.id);
      terminalLink.textContent = TEXTS[chooseLanguage(el.lang)].terminal;
      slot.append(box);
      footer.prepend(terminalLink);
    } else {
      footer.before(box);
      terminalLink.remove();
    }
    focused?.focus({ preventScroll: true });
  }

  const listHints = () => [...details.querySelectorAll<HTMLElement>(".hasim-card-hint")];

  /** Show the first new hint, or else the last command. A hint about the learner's attempt precedes the general ones. */
  function scrollToNews(oldHints: (string | null)[]): void {
    const newHint = listHints().find((hint) => !oldHints.includes(hint.textContent));
    const lastCommand = details.querySelector<HTMLElement>(".hasim-card-transcript > :last-child");
    details.scrollTop = (newHint ?? lastCommand)?.offsetTop ?? 0;
  }

  function draw(): void {
    const content = model.get("content");
    if (!content) return;
    const { kind, buttons } = content;
    const focused = el.contains(document.activeElement) ? document.activeElement : null;
    el.classList.add(`hasim-${kind}`);
    el.lang = content.lang;
    el.dataset.hasimCard = content.status;
    showTerminal(content.has_terminal);
    form.draw(content.form);
    let mayHideFeedback = false;
    SECTIONS.forEach((name, index) => {
      if (!hasChanged(sections[index], content[name])) return;
      const oldHints = listHints().map((hint) => hint.textContent);
      sections[index].innerHTML = content[name];
      mayHideFeedback ||= name === "feedback" || name === "details";
      if (name === "details") scrollToNews(oldHints);
    });
    el.setAttribute("aria-label", instruction.querySelector("b")?.textContent ?? "");
    const findRow = ({ key }: CardButton) =>
      key.startsWith("choice:") ? choices : key === "restart" ? restart : actions;
    for (const row of [choices, actions, restart])
      drawButtons(
        row,
        buttons.filter((each) => findRow(each) === row),
        kind,
      );
    // The feedback is below the instruction, and hints and buttons take room from both.
    if (mayHideFeedback && content.verdict) text.scrollTop = text.scrollHeight;
    if (focused && !focused.isConnected) {
      const enabled = [...el.querySelectorAll<HTMLElement>("button[value]:enabled")];
      const same = enabled.find((each) => each.getAttribute("value") === focused.getAttribute("value"));
      (same ?? el).focus({ preventScroll: true });
    }
  }

  el.classList.add("hasim-card");
  el.setAttribute("role", "group");
  el.tabIndex = -1;
  el.dataset.lmSuppressShortcuts = "true"; // keys typed just after the terminal has closed must not edit the notebook
  for (const section of [feedback, details, verdict]) section.setAttribute("aria-live", "polite");
  el.append(text, form.element, details, footer);

  const viewport = el.closest(".jp-WindowedPanel-outer");
  const observer = new ResizeObserver(([{ target }]) => {
    if (target.clientHeight) el.style.setProperty("--hasim-viewport-height", `${target.clientHeight}px`);
  });
  if (viewport) observer.observe(viewport);
  signal.addEventListener("abort", () => {
    observer.disconnect();
    showTerminal(false);
  });
  document.addEventListener(SLOT_EVENT, placeTerminal, { signal });
  guardButtons(el, signal);
  model.on("change:content", draw);
  draw();
}
