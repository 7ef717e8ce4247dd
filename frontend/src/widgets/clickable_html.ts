// Shows HTML in which clicks on elements with data-value are reported to the kernel. Such an element keeps the focus when the HTML changes.
// An element with data-scroll keeps its scroll position when the HTML changes; with data-scroll="end" it stays scrolled to the end.

import type { ClickableHtmlState } from "../generated/messages";
import type { ViewContext } from "./view";

export function render({ model, el, signal }: ViewContext<ClickableHtmlState>): void {
  const draw = () => {
    const scrollPositions = [...el.querySelectorAll("[data-scroll]")].map((element) => element.scrollTop);
    const focusedValue = el.querySelector<HTMLElement>(":focus")?.dataset.value;
    el.innerHTML = model.get("html");
    if (focusedValue) {
      el.querySelector<HTMLElement>(`[data-value="${CSS.escape(focusedValue)}"]`)?.focus({ preventScroll: true });
    }
    el.querySelectorAll<HTMLElement>("[data-scroll]").forEach((element, index) => {
      element.scrollTop = element.dataset.scroll === "end" ? element.scrollHeight : (scrollPositions[index] ?? 0);
    });
  };
  el.addEventListener(
    "click",
    (event) => {
      const target = event.target instanceof Element && event.target.closest<HTMLElement>("[data-value]");
      if (target) model.send({ value: target.dataset.value });
    },
    { signal },
  );
  model.on("change:html", draw);
  draw();
  requestAnimationFrame(() => signal.aborted || draw()); // an element cannot be scrolled until its tab is shown
}
