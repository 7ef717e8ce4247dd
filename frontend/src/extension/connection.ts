// The link between a notebook and hasim in its kernel. The same handshake, `hasim.lab.page.connect`, follows every kernel
// start, page load and interruption, and the kernel answers it with its complete state.
// This module has all the code that the page asks the kernel to execute. Anything else is data in a request's metadata.

import type { INotebookContent } from "@jupyterlab/nbformat";
import type { NotebookPanel } from "@jupyterlab/notebook";
import type { Contents, Kernel, KernelMessage } from "@jupyterlab/services";
import { Signal } from "@lumino/signaling";
import type { KernelReport, RemovalReport } from "../generated/messages";
import { RECONNECTED_EVENT } from "../widgets/host";
import type { FileGuard } from "./file_guard";
import { getRecordState } from "./record_state";
import { locateServer } from "./share_link";
import type { LessonUpdate } from "./updates";

/**
 * `offline` means that the server or the kernel cannot be reached, and `stopped` that the notebook has no kernel.
 * `stale` lasts until the page is reloaded; see `file_guard.ts`.
 */
export type ConnectionStatus = "connecting" | "connected" | "offline" | "stopped" | "stale";

/** The functions of `hasim.lab.page` that do not reply. */
type Command =
  | "connect"
  | "choose_board"
  | "dismiss_backup"
  | "dismiss_removal"
  | "mark_saved"
  | "switch_to_backup"
  | "finish_resuming"
  | "follow_text"
  | "receive_notebook_part"
  | "reopen_board"
  | "resend_widgets"
  | "set_browser_records"
  | "skip_card";

/** The functions of `hasim.lab.page` that reply, and their replies. */
interface Replies {
  keep_replaced_notebook: { backup: string };
  remove_work: RemovalReport;
  report_removal: RemovalReport;
  read_removal: { number: number; text: string };
  restore_autosaves: RemovalReport;
  discard_removal: RemovalReport;
  report_state: KernelReport;
  update_lesson: LessonUpdate;
  report_history: { has_own_code: boolean };
}

const REPLY_TARGET = "hasim.reply";
const PROBE_INTERVAL_MS = 2000;
const KERNEL_POLL_MS = 100;
const PART_CHARACTERS = 1_000_000; // a server closes the connection after a message of 10 MiB
const ENDED_STATUSES = new Set(["restarting", "autorestarting", "terminating", "dead"]);

/** Return the code that calls a function of `hasim.lab.page` without importing anything from the notebook's folder. */
function formatCode(wrapper: string, target: string, onImportError: "return" | "raise"): string {
  return `def ${wrapper}():
    import sys
    path = sys.path
    sys.path = [entry for entry in path if entry not in ("", ".")]
    try:
        from hasim.lab import page
    except ImportError:
        ${onImportError}
    finally:
        sys.path = path
    return page.${target}()
globals().pop("${wrapper}")()`;
}

const CALL_CODE = formatCode("_hasim_call", "handle_call", "return");
/** The code that stands in for a cell's own. The kernel reads the cell's text from `hasim_text`, and parses it. */
export const OPEN_CELL_CODE = formatCode("_hasim_open_cell", "open_cell", "raise");

export class Connection {
  status: ConnectionStatus = "connecting";
  readonly statusChanged = new Signal<this, ConnectionStatus>(this);
  /** Emitted when the kernel's process ends, and with it every simulation. */
  readonly kernelEnded = new Signal<this, void>(this);
  private readonly commTargets = new Map<string, (data: never) => void>();
  private processId = "";
  private isInterrupted = false;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly panel: NotebookPanel,
    private readonly contents: Contents.IManager,
    readonly guard: FileGuard,
  ) {}

  /** Whether nothing that the learner does can reach a kernel. */
  get isCutOff(): boolean {
    return this.status === "offline" || this.status === "stale";
  }

  get kernel(): Kernel.IKernelConnection | null {
    const kernel = this.panel.isDisposed ? null : this.panel.sessionContext.session?.kernel;
    return kernel && !kernel.isDisposed && kernel.status !== "dead" ? kernel : null;
  }

  /** Receive the messages that the kernel sends with `hasim.lab.notebook.send_to_page`. Call this before `open`. */
  subscribe<Data>(target: string, receive: (data: Data) => void): void {
    this.commTargets.set(target, receive);
  }

  /** Connect to the notebook's current and future kernels. */
  open(): void {
    const { sessionContext } = this.panel;
    if (this.guard.isStale) this.setStatus("stale");
    this.guard.becameStale.connect(() => this.setStatus("stale"), this);
    sessionContext.kernelChanged.connect((_, { oldValue }) => {
      if (oldValue) this.endKernel();
      this.attachKernel();
    }, this);
    sessionContext.statusChanged.connect((_, status) => {
      if (!ENDED_STATUSES.has(status)) return;
      this.endKernel();
      this.updateStatus();
      // Jupyter is about to clear its queue. The handshake must still precede the learner's next cell.
      if (status === "restarting") setTimeout(() => this.sendHandshake());
      if (status === "autorestarting") void this.repeatHandshake();
    }, this);
    sessionContext.connectionStatusChanged.connect(this.updateStatus, this);
    sessionContext.iopubMessage.connect((_, { header, content }) => {
      if (header.msg_type === "status") return; // the server sends some of these itself
      if (this.processId && this.processId !== header.session) {
        this.endKernel(); // another page has restarted the kernel
        void this.repeatHandshake();
      }
      if (header.msg_type !== "comm_open") return;
      this.processId = header.session;
      const { target_name: target, data } = content as KernelMessage.ICommOpenMsg["content"];
      this.commTargets.get(target)?.(data as never);
    }, this);
    this.panel.disposed.connect(() => {
      clearTimeout(this.timer);
      Signal.clearData(this);
    });
    this.attachKernel();
  }

  /** Wait for a shutdown or a restart to finish, and start a kernel if there is none. */
  async ensureKernel(): Promise<void> {
    const { sessionContext, context } = this.panel;
    while (sessionContext.isTerminating || sessionContext.isRestarting)
      await new Promise((resolve) => setTimeout(resolve, KERNEL_POLL_MS));
    if (!this.kernel) await sessionContext.changeKernel({ name: context.model.defaultKernelName || undefined });
  }

  /** Call a function of `hasim.lab.page`, in order with the notebook's cells. */
  call(name: Command, ...args: unknown[]): void {
    this.send(name, args)?.done.catch(() => {}); // the kernel may end before it answers
  }

  /** Call a function and return its reply, or undefined if the kernel ends first or lacks hasim. */
  async request<Name extends keyof Replies>(name: Name, ...args: unknown[]): Promise<Replies[Name] | undefined> {
    const future = this.send(name, args);
    if (!future) return;
    let reply: Replies[Name] | undefined;
    future.onIOPub = ({ content }) => {
      const { target_name: target, data } = content as KernelMessage.ICommOpenMsg["content"];
      if (target === REPLY_TARGET) reply = data as never;
    };
    await future.done.catch(() => {});
    return reply;
  }

  /** Send a notebook, for the function that is called next. */
  sendNotebook(notebook: INotebookContent): void {
    // The text is ASCII, so that no part ends inside a character.
    const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
    const text = JSON.stringify(notebook).replace(/[\u0080-\uffff]/g, escapeUnit);
    for (let offset = 0; offset < text.length; offset += PART_CHARACTERS)
      this.call("receive_notebook_part", offset, text.slice(offset, offset + PART_CHARACTERS));
  }

  private send(name: string, args: unknown[]) {
    const request = { code: CALL_CODE, silent: true, store_history: false, stop_on_error: false };
    return this.kernel?.requestExecute(request, true, { hasim_call: JSON.stringify([name, args]) });
  }

  /** Pass the notebook's record and location to the kernel, and request its state. */
  sendHandshake(): void {
    if (!this.kernel) return;
    const { context } = this.panel;
    const { json, pages, unsavedJson } = getRecordState(context);
    this.call("connect", json, context.path, ...locateServer(), pages, unsavedJson);
  }

  /** Send the handshake after an event that the page has not caused, unless its record is no longer the file's. */
  private async repeatHandshake(): Promise<void> {
    if (await this.guard.verify()) this.sendHandshake();
  }

  private attachKernel(): void {
    const { kernel } = this;
    // In a subshell, a click would change the session in another thread while a cell is using it.
    if (kernel) Object.assign(kernel, { commsOverSubshells: "disabled" });
    // A target has only one callback, but a notebook can have several views. Each reads the messages in `open`.
    for (const target of [REPLY_TARGET, ...this.commTargets.keys()]) kernel?.registerCommTarget(target, () => {});
    this.sendHandshake();
    this.updateStatus();
  }

  private endKernel(): void {
    this.processId = "";
    this.isInterrupted = false;
    this.kernelEnded.emit();
  }

  private updateStatus(): void {
    if (this.guard.isStale) return;
    if (this.kernel?.connectionStatus !== "connected") {
      this.isInterrupted = this.processId !== "";
      if (this.status === "connected") this.setStatus("connecting");
      this.timer ??= setTimeout(() => void this.probeServer(), PROBE_INTERVAL_MS);
      return;
    }
    this.setStatus("connected");
    if (!this.isInterrupted) return;
    this.isInterrupted = false;
    void this.repeatHandshake();
    this.call("resend_widgets");
    document.dispatchEvent(new Event(RECONNECTED_EVENT));
  }

  /** Find out why there is no connection, and keep reconnecting after Jupyter has given up. */
  private async probeServer(): Promise<void> {
    const isConnected = () => this.kernel?.connectionStatus === "connected";
    if (this.isInterrupted) this.setStatus("offline"); // without a network, the request may take minutes to fail
    const isReachable =
      isConnected() ||
      (await this.contents.get("", { content: false }).then(
        () => true,
        () => false,
      ));
    if (isReachable && !isConnected()) await this.guard.verify();
    this.timer = undefined;
    if (this.panel.isDisposed || this.guard.isStale || isConnected()) return;
    if (!isReachable) this.setStatus("offline");
    else if (!this.kernel)
      return this.setStatus("stopped"); // further requests would keep an idle server from being culled
    else if (this.status === "offline") await this.kernel.reconnect().catch(() => {});
    this.updateStatus();
  }

  private setStatus(status: ConnectionStatus): void {
    if (status === this.status || this.status === "stale") return;
    this.status = status;
    this.statusChanged.emit(status);
  }
}
