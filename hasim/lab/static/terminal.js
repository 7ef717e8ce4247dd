// A line-based terminal: the output of earlier commands, then the prompt and an input field.
// Enter runs, Shift+Enter inserts a newline, arrows browse the history, Tab completes, Ctrl+L clears, Ctrl+C cancels.
// On an empty line, Tab moves the focus as usual. Escape always leaves the field.

function render({ model, el }) {
  el.classList.add("hasim-term");
  const screen = document.createElement("pre");
  screen.className = "hasim-terminal";
  screen.tabIndex = 0;
  screen.setAttribute("role", "log");
  const line = document.createElement("div");
  line.className = "hasim-terminal-line";
  const prompt = document.createElement("span");
  const input = document.createElement("textarea");
  input.rows = 1;
  input.spellcheck = false;
  input.autocapitalize = "off";
  input.autocomplete = "off";
  input.className = "hasim-terminal-input";
  input.dataset.lmSuppressShortcuts = "true";
  line.append(prompt, input);
  el.append(screen, line);

  let historyIndex = null; // null while editing a new line
  let draft = "";

  const resizeInput = () => { input.rows = Math.min(12, input.value.split("\n").length); };
  const setInput = (text, cursor = text.length) => {
    input.value = text;
    input.setSelectionRange(cursor, cursor);
    resizeInput();
  };
  const draw = () => {
    screen.textContent = model.get("screen");
    screen.style.display = model.get("screen") ? "" : "none";
    screen.scrollTop = screen.scrollHeight;
    prompt.textContent = model.get("prompt");
    input.setAttribute("aria-label", model.get("label"));
    screen.setAttribute("aria-label", model.get("label"));
  };
  const recall = (step) => {
    const lines = model.get("history");
    const next = (historyIndex === null ? lines.length : historyIndex) + step;
    if (next < 0 || next > lines.length || !lines.length) return;
    if (historyIndex === null) draft = input.value;
    historyIndex = next === lines.length ? null : next;
    setInput(historyIndex === null ? draft : lines[historyIndex]);
  };
  const resetHistory = () => { historyIndex = null; draft = ""; };
  const run = () => {
    const text = input.value;
    setInput("");
    resetHistory();
    if (text.trim()) model.send({ run: text });
  };

  /** Run `action` if `applies`; the result says whether the key was consumed. */
  const handle = (applies, action) => {
    if (applies) action();
    return applies;
  };
  const keys = {
    Enter: (event) => handle(!event.shiftKey, run),
    ArrowUp: () => handle(!input.value.slice(0, input.selectionStart).includes("\n"), () => recall(-1)),
    ArrowDown: () => handle(!input.value.slice(input.selectionEnd).includes("\n"), () => recall(1)),
    Tab: (event) => {
      if (event.shiftKey || !input.value.trim()) return false;
      model.send({ complete: input.value, at: input.selectionStart });
      return true;
    },
    Escape: () => handle(true, () => input.blur()),
  };
  const controlKeys = {
    l: () => handle(true, () => model.send({ clear: true })),
    u: () => handle(true, () => setInput(input.value.slice(input.selectionStart), 0)),
    c: () => handle(input.selectionStart === input.selectionEnd, () => { setInput(""); resetHistory(); }),
  };
  input.addEventListener("keydown", (event) => {
    if (event.isComposing) return; // Enter confirms IME input instead of running the line
    const handler = event.ctrlKey && !event.altKey && !event.metaKey ? controlKeys[event.key.toLowerCase()] : keys[event.key];
    if (handler?.(event)) event.preventDefault();
    event.stopPropagation();
  });
  input.addEventListener("input", resizeInput);
  screen.addEventListener("click", () => { if (!String(window.getSelection())) input.focus(); });

  const onMessage = (message) => {
    if ("line" in message) setInput(message.line, message.at);
  };
  for (const name of ["screen", "prompt", "label"]) model.on(`change:${name}`, draw);
  model.on("msg:custom", onMessage);
  draw();
  return () => {
    for (const name of ["screen", "prompt", "label"]) model.off(`change:${name}`, draw);
    model.off("msg:custom", onMessage);
  };
}

export default { render };
