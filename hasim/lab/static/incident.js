// The page of a recorded incident: live.js plays its pictures, and beside them stands the list of decisions. `render` is
// that of live.js, which stands before this text; the page needs no kernel.

const shown = JSON.parse(document.getElementById("film").textContent);
const stage = document.getElementById("stage");
const model = { get: (name) => (name === "shown" ? shown : "incident"), on() {}, off() {}, send() {} };
render({ model, el: stage });
stage.querySelector(".hs-plot").replaceWith(document.getElementById("plot"));

const moments = [...stage.querySelectorAll("[data-frame]")];
const decisions = [...document.querySelectorAll("[data-first]")];
const now = () => moments.findIndex((each) => each.getAttribute("aria-current") === "step");
const about = (frame) => decisions.findLast((each) => Number(each.dataset.first) <= frame);

/** Show a moment, which also stops the film. */
function go(frame) {
  moments[Math.max(0, Math.min(frame, moments.length - 1))]?.click();
}

/** Open the decision that the picture is about. Nothing in this picture can be chosen: there is no cluster behind it. */
function follow() {
  for (const each of stage.querySelectorAll("[data-hasim-pick]"))
    for (const name of ["data-hasim-pick", "role", "tabindex", "aria-haspopup"]) each.removeAttribute(name);
  const here = about(now());
  for (const each of decisions) {
    each.classList.toggle("now", each === here);
    each.open = each === here;
  }
  here?.scrollIntoView({ block: "nearest" });
}

new MutationObserver(follow).observe(stage, { subtree: true, attributeFilter: ["aria-current"] });
for (const each of decisions)
  each.querySelector("summary").addEventListener("click", (event) => {
    event.preventDefault();
    go(Number(each.dataset.first));
  });
addEventListener("keydown", (event) => {
  const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
  if (!step || event.ctrlKey || event.altKey || event.metaKey) return;
  event.preventDefault();
  go(now() + step);
});
go(0);
