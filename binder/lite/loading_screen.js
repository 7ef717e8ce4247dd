// Shows a failover animation and a progress bar while a lesson opens. It also prefetches Pyodide's files, which
// JupyterLite would request only after it has loaded itself.
{
  const FILES = []; // [URL, bytes], filled in by build.py
  const MESSAGES = {
    en: {
      title: "Starting your cluster in the browser",
      steps: ["Downloading files", "Starting Python", "Starting the servers"], skip: "Read the lesson while you wait",
    },
    ja: {
      title: "ブラウザ上でクラスタを起動しています",
      steps: ["ファイルをダウンロードしています", "Python を起動しています", "サーバを起動しています"], skip: "先にレッスンを読む",
    },
  };
  const STYLE = `
    #hasim-loading { position: fixed; inset: 0; z-index: 10000; display: flex; flex-direction: column; align-items: center;
      justify-content: center; gap: 14px; padding: 16px; box-sizing: border-box; background: #f4f7f6; color: #1d2529;
      font: 16px/1.5 system-ui, sans-serif; text-align: center; }
    #hasim-loading h1 { font-size: 24px; margin: 0; }
    #hasim-loading img { max-width: min(800px, 94vw); max-height: 60vh; background: #fff; border-radius: 8px; }
    #hasim-loading progress { width: min(420px, 80vw); height: 12px; accent-color: #b3261e; }
    #hasim-loading p { margin: 0; font-variant-numeric: tabular-nums; }
    #hasim-loading button { font: inherit; color: #1d5c8f; background: none; border: 0; text-decoration: underline;
      cursor: pointer; padding: 6px; }`;
  const TIMEOUT_SECONDS = 180; // close the screen after this time, so that JupyterLite's own errors are visible
  const MAX_IDLE_SECONDS = 4; // the kernel stays idle if the lesson has been run before and is not run automatically

  const query = new URLSearchParams(location.search), isShareLink = query.has("hasim");
  const lesson = query.get("path") ?? "";
  const lang = (query.get("edition") ?? lesson).slice(0, 2), messages = MESSAGES[lang];
  const scriptUrl = document.currentScript.src;

  // JupyterLite identifies a kernel session by file name, so a lesson would never start beside the restored tab of
  // another edition. Give each edition its own workspace.
  const address = new URL(location.href);
  if (lesson.includes("/") && !address.searchParams.has("workspace")) {
    address.searchParams.set("workspace", lesson.split("/")[0]);
    history.replaceState(history.state, "", address);
  }

  // Jupyter adds history entries as it rewrites the address, which would keep the Back button from leaving the page.
  history.pushState = history.replaceState;

  const createElement = (tag, properties) => Object.assign(document.createElement(tag), properties);

  /** Fetch all files in parallel, and call `onProgress` with the size of each chunk. */
  const fetchAll = (onProgress) => Promise.all(FILES.map(async ([url]) => {
    const reader = (await fetch(new URL(url, scriptUrl))).body.getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) onProgress(chunk.value.length);
  }));

  const showLoadingScreen = () => {
    const overlay = createElement("div", { id: "hasim-loading", lang }), step = createElement("p"), bar = createElement("progress", { max: 100, value: 0 });
    const figure = createElement("img", { src: new URL(`failover-${lang}.webp`, scriptUrl), alt: "" });
    const skip = createElement("button", { type: "button", textContent: messages.skip, hidden: isShareLink });
    step.setAttribute("role", "status");
    overlay.append(createElement("style", { textContent: STYLE }), createElement("h1", { textContent: messages.title }), figure, bar, step, skip);
    document.body.append(overlay);

    const startedAt = performance.now(), totalBytes = FILES.reduce((sum, [, size]) => sum + size, 0);
    let loadedBytes = 0, fetchedAt = 0, busyAt = 0; // a byte count and two timestamps
    void fetchAll((size) => { loadedBytes += size; }).catch(() => {}).finally(() => { fetchedAt = performance.now(); });
    const getKernelStatus = () => window.jupyterapp?.shell?.currentWidget?.sessionContext?.session?.kernel?.status;
    const timer = setInterval(() => {
      if (getKernelStatus() !== "idle") busyAt = performance.now();
      const isReady = ["idle", "busy"].includes(getKernelStatus()), secondsSinceFetch = fetchedAt ? (performance.now() - fetchedAt) / 1000 : 0;
      const phase = isReady ? 2 : fetchedAt ? 1 : 0;
      const counter = phase ? "" : ` ${(loadedBytes / 1e6).toFixed(0)} / ${(totalBytes / 1e6).toFixed(0)} MB`;
      if (step.textContent !== messages.steps[phase] + counter) step.textContent = messages.steps[phase] + counter;
      bar.value = Math.max(bar.value, isReady ? 90 : fetchedAt ? 40 + 50 * (1 - Math.exp(-secondsSinceFetch / 10)) : 40 * loadedBytes / totalBytes);
      const isIdle = performance.now() - busyAt > MAX_IDLE_SECONDS * 1000, isLate = performance.now() - startedAt > TIMEOUT_SECONDS * 1000;
      if (document.querySelector(".hasim-diagram, .jp-Dialog") || isIdle || isLate) close();
    }, 200);
    const close = () => { clearInterval(timer); overlay.remove(); };
    skip.onclick = close;
  };
  if (messages && (isShareLink || lesson.endsWith(".ipynb"))) addEventListener("DOMContentLoaded", showLoadingScreen);
}
