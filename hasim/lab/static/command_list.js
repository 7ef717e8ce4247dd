// A list of commands, each with the name of its tool and a copy button.

function copy(text, code) {
  const select = () => {
    const range = document.createRange();
    range.selectNodeContents(code);
    const selection = window.getSelection();
    selection.removeAllRanges();
    selection.addRange(range);
  };
  if (navigator.clipboard && window.isSecureContext)
    return navigator.clipboard.writeText(text).catch(() => { select(); document.execCommand("copy"); });
  select(); // the Clipboard API needs a secure context
  document.execCommand("copy");
  return Promise.resolve();
}

function createRow({ tool, text }, labels) {
  const line = document.createElement("div");
  line.className = "hasim-command";
  const label = document.createElement("span");
  label.textContent = tool;
  const code = document.createElement("code");
  code.textContent = text;
  const button = document.createElement("button");
  button.type = "button";
  button.textContent = labels.copy;
  button.setAttribute("aria-label", `${labels.copy}: ${text}`);
  button.addEventListener("click", async () => {
    await copy(text, code);
    button.textContent = labels.copied;
    setTimeout(() => { button.textContent = labels.copy; }, 1500);
  });
  line.append(label, code, button);
  return line;
}

function render({ model, el }) {
  el.classList.add("hasim-commands");
  const draw = () => el.replaceChildren(...model.get("lines").map((command) => createRow(command, model.get("labels"))));
  model.on("change:lines", draw);
  draw();
  return () => model.off("change:lines", draw);
}

export default { render };
