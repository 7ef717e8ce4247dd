// Links the cluster view to the list of transitions. This file is appended to cluster_view.js, which defines `render`.

const viewData = JSON.parse(document.getElementById("view-data").textContent);
const container = document.getElementById("cluster-view");
const model = { get: (name) => ({ view_data: viewData, board: "incident", scores: {} })[name], on() {}, off() {}, send() {} };
render({ model, el: container });
container.querySelector(".hasim-viewport").after(document.getElementById("plot"));
container.querySelector(".hasim-viewport").after(container.querySelector(".hasim-replay")); // the transitions replace the list of events

const frameButtons = [...container.querySelectorAll("[data-frame]")];
const transitions = [...document.querySelectorAll("[data-first-frame]")];
const getCurrentFrame = () => frameButtons.findIndex((button) => button.getAttribute("aria-current") === "step");

/** Stop the animation at a frame. */
function showFrame(index) {
  frameButtons[Math.max(0, Math.min(index, frameButtons.length - 1))]?.click();
}

/** Expand the transition of the current frame, and disable selection, which needs a kernel. */
function onFrameChange() {
  for (const element of container.querySelectorAll("[data-hasim-selection]"))
    for (const name of ["data-hasim-selection", "role", "tabindex", "aria-haspopup"]) element.removeAttribute(name);
  const frame = getCurrentFrame();
  const current = transitions.findLast((transition) => Number(transition.dataset.firstFrame) <= frame);
  for (const transition of transitions) {
    transition.classList.toggle("current", transition === current);
    transition.open = transition === current;
  }
  current?.scrollIntoView({ block: "nearest" });
}

new MutationObserver(onFrameChange).observe(container, { subtree: true, attributeFilter: ["aria-current"] });
for (const transition of transitions)
  transition.querySelector("summary").addEventListener("click", (event) => {
    event.preventDefault();
    showFrame(Number(transition.dataset.firstFrame));
  });
addEventListener("keydown", (event) => {
  const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
  if (!step || event.ctrlKey || event.altKey || event.metaKey) return;
  event.preventDefault();
  showFrame(getCurrentFrame() + step);
});
showFrame(0);
