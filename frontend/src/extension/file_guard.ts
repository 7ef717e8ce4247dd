// Keeps a page from writing to any file but the one that it opened.
// A page names its notebook by a relative path. The next server on the same port may have another folder, and another
// page or program may replace the file. The page is then stale: it neither saves nor gets a kernel until it is reloaded.

import { URLExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { ServerConnection, type ServiceManager } from "@jupyterlab/services";
import { Signal } from "@lumino/signaling";
import { cancelSave, guardKernelStarts, wrapSaves } from "../private_api";
import { hasFileChanged, isLite } from "./real_file";

type Context = NotebookPanel["context"];

const NOT_FOUND_STATUS = 404;

let firstStartTime: Promise<string | undefined>;

/** Return the time at which the server was started, or undefined if it does not answer. */
async function readStartTime(settings: ServerConnection.ISettings): Promise<string | undefined> {
  if (isLite()) return "lite"; // its server is part of the page
  try {
    const response = await ServerConnection.makeRequest(URLExt.join(settings.baseUrl, "api/status"), {}, settings);
    return (await response.json()).started;
  } catch {
    return undefined;
  }
}

/** Note which server has sent the page. Call this before any notebook is opened. */
export function rememberServer(settings: ServerConnection.ISettings): void {
  firstStartTime = readStartTime(settings);
}

/** The guard that all views of a notebook share. */
export class FileGuard {
  isStale = false;
  readonly becameStale = new Signal<this, void>(this);
  /** Emitted when anything asks for a save. */
  readonly saveRequested = new Signal<this, void>(this);
  private queue: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly context: Context,
    private readonly services: ServiceManager.IManager,
  ) {
    wrapSaves(context, (save) => {
      this.saveRequested.emit();
      return this.enqueue(async () => ((await this.check()) ? save() : cancelSave()));
    });
    void context.sessionContext.ready.then(() => {
      guardKernelStarts(context.sessionContext, () => this.verify());
      return this.verify(); // the page may be older than the server from which it has opened the notebook
    });
  }

  /** Return false if the page is stale. A server that cannot be reached proves nothing, and accepts no writes. */
  verify(): Promise<boolean> {
    return this.enqueue(() => this.check());
  }

  /** Run saves and checks one at a time. Otherwise the page's own save would look like that of another program. */
  private enqueue<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.queue.then(task, task);
    this.queue = result;
    return result;
  }

  private async check(): Promise<boolean> {
    if (!this.isStale && (await this.detectChange())) {
      this.isStale = true;
      this.becameStale.emit();
      this.context.sessionContext.session?.dispose(); // only disconnects, because another page may use the kernel
    }
    return !this.isStale;
  }

  private async detectChange(): Promise<boolean> {
    const { context, services } = this;
    const known = context.contentsModel;
    const request = services.contents.get(context.path, { content: false, hash: true });
    const [first, current, [file]] = await Promise.all([
      firstStartTime,
      readStartTime(services.serverSettings),
      Promise.allSettled([request]),
    ]);
    if (!current) return false;
    if (first && first !== current) return true;
    const latest = context.contentsModel; // it differs if the page has just renamed or reloaded the file
    if (!known || known.path !== latest?.path || known.last_modified !== latest.last_modified) return false;
    if (file.status === "rejected") return file.reason?.response?.status === NOT_FOUND_STATUS;
    return hasFileChanged(known, file.value);
  }
}

const guards = new WeakMap<Context, FileGuard>();

export function guardFile(context: Context, services: ServiceManager.IManager): FileGuard {
  const guard = guards.get(context) ?? new FileGuard(context, services);
  guards.set(context, guard);
  return guard;
}

/** Whether the page has found that its server or its file has changed. */
export const isStale = (context: Context): boolean => !!guards.get(context)?.isStale;
