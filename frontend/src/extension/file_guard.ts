// Keeps a page from writing to any file but the one that it opened.
// A page names its notebook by a relative path. The next server on the same port may have another folder, and another
// page or program may replace a lesson's file. The page is then stale: until it is reloaded, it does not save, rename, or
// get a kernel. If the file of any other notebook changes, Jupyter asks the user what to do at the next save.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { URLExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { ServerConnection, type ServiceManager } from "@jupyterlab/services";
import { Signal } from "@lumino/signaling";
import { cancelSave, guardKernelStarts, guardRenames, wrapSaves } from "../private_api";
import { MESSAGES } from "./backup_messages";
import { getLanguage, isBuiltLesson } from "./notebooks";
import { hasFileChanged, isLite } from "./real_file";

type Context = NotebookPanel["context"];

/** `unconfirmed` means that the server has not said when it was started. Only a lesson is `stale` instead of `changed`. */
type FileState = "unchanged" | "changed" | "unconfirmed" | "stale";

const NOT_FOUND_STATUS = 404;
const SAVE_COMMANDS = ["docmanager:save", "docmanager:save-all", "docmanager:save-as"];

let firstStartTime: Promise<string | undefined>;
let manualSaveCount = 0;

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
  firstStartTime = readStartTime(settings).then((time) => time ?? readStartTime(settings));
}

/** The guard that all views of a notebook share. */
export class FileGuard {
  isStale = false;
  readonly becameStale = new Signal<this, void>(this);
  /** Emitted when anything asks for a save. */
  readonly saveRequested = new Signal<this, void>(this);
  private readonly context: Context;
  private queue: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly panel: NotebookPanel,
    private readonly services: ServiceManager.IManager,
  ) {
    const { context } = panel;
    this.context = context;
    wrapSaves(context, (save) => {
      this.saveRequested.emit();
      return this.enqueue(async () => {
        const state = await this.check();
        const isAllowed = state === "unconfirmed" ? manualSaveCount > 0 : state !== "stale";
        return isAllowed ? save() : cancelSave();
      });
    });
    void context.sessionContext.ready.then(() => {
      guardKernelStarts(context.sessionContext, () => this.confirmServer());
      return this.verify(); // the page may be older than the server from which it has opened the notebook
    });
  }

  /** Return false if the page is stale. A server that cannot be reached proves nothing. */
  async verify(): Promise<boolean> {
    return (await this.readState()) !== "stale";
  }

  /** Return whether the page is not stale, and its server is known to be the one that has sent it. */
  async confirmServer(): Promise<boolean> {
    const state = await this.readState();
    return state === "unchanged" || state === "changed";
  }

  /** Save the notebook, unless Jupyter would interrupt the user to ask about a changed file. */
  async saveQuietly(): Promise<void> {
    if (isBuiltLesson(this.panel) || (await this.readState()) === "unchanged") await this.context.save();
  }

  /** Throw if the page is stale. */
  async refuseIfStale(): Promise<void> {
    if (!(await this.verify())) throw new Error(MESSAGES[getLanguage(this.panel)].stale);
  }

  private readState(): Promise<FileState> {
    return this.enqueue(() => this.check());
  }

  /** Run saves and checks one at a time. Otherwise the page's own save would look like that of another program. */
  private enqueue<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.queue.then(task, task);
    this.queue = result;
    return result;
  }

  private async check(): Promise<FileState> {
    if (this.isStale) return "stale";
    const state = await this.detectChange();
    if (state === "stale") {
      this.isStale = true;
      this.becameStale.emit();
      this.context.sessionContext.session?.dispose(); // only disconnects, because another page may use the kernel
    }
    return state;
  }

  private async detectChange(): Promise<FileState> {
    const { context, services } = this;
    const known = context.contentsModel;
    const request = services.contents.get(context.path, { content: false, hash: true });
    const [first, current, [file]] = await Promise.all([
      firstStartTime,
      readStartTime(services.serverSettings),
      Promise.allSettled([request]),
    ]);
    if (!current) return "unconfirmed";
    if (first !== current) return "stale";
    const latest = context.contentsModel; // it differs if the page has just renamed or reloaded the file
    if (!known || known.path !== latest?.path || known.last_modified !== latest.last_modified) return "unchanged";
    const isMissing = file.status === "rejected" && file.reason?.response?.status === NOT_FOUND_STATUS;
    const isEdited = file.status === "fulfilled" && hasFileChanged(known, file.value);
    if (!isMissing && !isEdited) return "unchanged";
    return isBuiltLesson(this.panel) ? "stale" : "changed";
  }
}

const guards = new Map<Context, FileGuard>();
let isPageGuarded = false;

/** Watch the saves that the user asks for, and the renames. The file browser renames a file without its notebook. */
function guardPage({ commands, serviceManager }: JupyterFrontEnd): void {
  commands.commandExecuted.connect(async (_, { id, result }) => {
    if (!SAVE_COMMANDS.includes(id)) return;
    manualSaveCount++;
    await Promise.allSettled([result]);
    manualSaveCount--;
  });
  guardRenames(serviceManager.contents, () => Promise.all([...guards.values()].map((guard) => guard.refuseIfStale())));
}

export function guardFile(app: JupyterFrontEnd, panel: NotebookPanel): FileGuard {
  const { context } = panel;
  if (!isPageGuarded) guardPage(app);
  isPageGuarded = true;
  const guard = guards.get(context) ?? new FileGuard(panel, app.serviceManager);
  guards.set(context, guard);
  context.disposed.connect(() => guards.delete(context));
  return guard;
}

/** Whether the page has found that its server or its file has changed. */
export const isStale = (context: Context): boolean => !!guards.get(context)?.isStale;
