// Shows HTML in which clicks on elements with data-value are reported to the kernel.
// An element with data-scroll keeps its scroll position when the HTML changes; with data-scroll="end" it stays scrolled to the end.

function render({ model, el }) {
  const draw = () => {
    const scrollPositions = [...el.querySelectorAll("[data-scroll]")].map((element) => element.scrollTop);
    el.innerHTML = model.get("html");
    el.querySelectorAll("[data-scroll]").forEach((element, index) => {
      element.scrollTop = element.dataset.scroll === "end" ? element.scrollHeight : scrollPositions[index] ?? 0;
    });
  };
  el.addEventListener("click", (event) => {
    const target = event.target.closest("[data-value]");
    if (target) model.send({ value: target.dataset.value });
  });
  model.on("change:html", draw);
  draw();
  requestAnimationFrame(draw); // an element cannot be scrolled until it is attached
  return () => model.off("change:html", draw);
}

export default { render };
