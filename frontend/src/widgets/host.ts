// Renders a view, and renders it again from the state of its model if it fails or may have missed a message.

import type { AnyModel } from "@anywidget/types";
import { createButton, createNotice } from "../dom";
import { chooseLanguage, TEXTS } from "../texts";
import { keepNumbersUnbroken } from "../unbroken";
import { VIEWS } from "./index";

/** The event on the document that follows an interruption of the connection to a kernel. */
export const RECONNECTED_EVENT = "hasim-reconnected";
const ATTACH_POLL_MS = 30;
const RETRY_INTERVAL_MS = 10_000; // a view that fails twice within this time stops retrying

type Listener = (...args: unknown[]) => unknown;

/** Return a model whose listeners report their errors, and are removed when `signal` is aborted. */
function scopeModel(model: AnyModel, signal: AbortSignal, onError: (error: unknown) => void): AnyModel {
  const subscriptions = new Set<{ name: string; listener: Listener; guarded: Listener }>();
  const off = (name?: string | null, listener?: Listener | null) => {
    for (const each of subscriptions) {
      if ((name && name !== each.name) || (listener && listener !== each.listener)) continue;
      model.off(each.name, each.guarded);
      subscriptions.delete(each);
    }
  };
  const on = (name: string, listener: Listener) => {
    const guarded: Listener = async (...args) => {
      try {
        if (!signal.aborted) await listener(...args);
      } catch (error) {
        onError(error);
      }
    };
    subscriptions.add({ name, listener, guarded });
    model.on(name, guarded);
  };
  signal.addEventListener("abort", () => off());
  return {
    get: (key) => model.get(key),
    set: (key, value) => model.set(key, value),
    save_changes: () => model.save_changes(),
    send: (content) => model.send(content),
    widget_manager: model.widget_manager,
    on: on as AnyModel["on"],
    off,
  };
}

/** Show the view that a model names in `el`. Return a function that removes it. */
export function mountView(model: AnyModel, el: HTMLElement): () => void {
  const render = VIEWS[model.get("_hasim_view")];
  let controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let failedAt = -Infinity;

  function clear(): void {
    clearTimeout(timer);
    controller.abort();
    model.off("change", scheduleStart);
    el.replaceChildren();
  }

  function scheduleStart(): void {
    clearTimeout(timer);
    timer = setTimeout(start, ATTACH_POLL_MS);
  }

  function start(): void {
    clear();
    if (!el.isConnected) return void scheduleStart();
    controller = new AbortController();
    const { signal } = controller;
    const onError = (error: unknown) => signal.aborted || recover(error);
    try {
      render({ model: scopeModel(model, signal, onError), el, signal });
    } catch (error) {
      onError(error);
    }
  }

  function recover(error: unknown): void {
    console.error("A hasim view failed:", error);
    clear();
    const isRepeated = performance.now() - failedAt < RETRY_INTERVAL_MS;
    failedAt = performance.now();
    if (!isRepeated) return void scheduleStart();
    const texts = TEXTS[chooseLanguage(el.closest("[lang]")?.getAttribute("lang"))];
    el.append(createNotice(texts.viewFailed, createButton("hasim-retry", texts.retry, start)));
    model.on("change", scheduleStart);
  }

  keepNumbersUnbroken();
  document.addEventListener(RECONNECTED_EVENT, start);
  start();
  return () => {
    document.removeEventListener(RECONNECTED_EVENT, start);
    clear();
  };
}
