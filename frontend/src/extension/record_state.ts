// What the page knows about a notebook's record. The kernel decides between copies; see `hasim.lab.record`.

import type { INotebookContent } from "@jupyterlab/nbformat";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { JSONExt, type PartialJSONValue, UUID } from "@lumino/coreutils";
import { Signal } from "@lumino/signaling";
import type { RecordData } from "../generated/messages";
import { isStale } from "./file_guard";
import { getStorageKey } from "./real_file";

export const RECORD_KEY = "hasim_record";

type Context = NotebookPanel["context"];

/** What a page leaves for its successor after a reload. */
interface Handover {
  leftAt: number;
  pages: string[];
  unsavedJson: string;
}

const MAX_HANDOVER_AGE_MS = 120_000; // after that, someone else may be using the computer

const isEqual = (first: unknown, second: unknown) =>
  JSONExt.deepEqual((first ?? null) as PartialJSONValue, (second ?? null) as PartialJSONValue);

/** The state that all views of a notebook share. */
class RecordState {
  /** The ID of this page, followed by those that it had before a reload until a kernel has answered. */
  pages = [UUID.uuid4()];
  /** The record that the page could not save before a reload, until a kernel has answered. */
  unsavedJson = "";
  /** Whether the page is rebuilding the Boards for a record that it has loaded. */
  isLoading = false;
  /** Emitted when something other than the kernel has changed the record, such as Reload Notebook from Disk. */
  readonly replaced = new Signal<this, void>(this);
  /** Emitted with the version of a record that has reached the notebook's file. */
  readonly saved = new Signal<this, RecordData["changes"]>(this);
  private current: RecordData | undefined;
  private inFile: RecordData | undefined;

  constructor(private readonly context: Context) {
    this.current = this.inFile = context.model.getMetadata(RECORD_KEY);
    context.model.metadataChanged.connect((_, { key }) => key === RECORD_KEY && this.detectReplacement());
    let saving = this.current;
    context.saveState.connect((_, state) => {
      if (state === "started") saving = this.current;
      if (state !== "completed" || saving === this.inFile) return;
      this.inFile = saving;
      this.saved.emit(saving?.changes);
    });
    const handOver = () => this.handOver();
    window.addEventListener("pagehide", handOver);
    context.disposed.connect(() => window.removeEventListener("pagehide", handOver));
    try {
      this.takeOver();
    } catch (error) {
      console.warn(error); // the browser may block its storage
    }
  }

  get json(): string {
    return JSON.stringify(this.current ?? null);
  }

  private get storageKey(): string {
    return getStorageKey("record", this.context.path);
  }

  /** Store the kernel's answer, which accounts for everything that was handed over. */
  accept(record: RecordData | null): void {
    this.pages = this.pages.slice(0, 1);
    this.unsavedJson = "";
    this.isLoading = false;
    if (!record || isEqual(record, this.current)) return;
    this.current = record;
    this.context.model.setMetadata(RECORD_KEY, record);
  }

  /** Replace the notebook's content. The caller rebuilds the Boards. */
  load(content: INotebookContent): void {
    this.isLoading = true;
    this.context.model.fromJSON(content);
  }

  private detectReplacement(): void {
    const record = this.context.model.getMetadata(RECORD_KEY);
    if (isEqual(record, this.current) || isStale(this.context)) return; // a stale page may have read another folder
    this.current = record;
    this.pages = [UUID.uuid4()]; // messages that are on their way belong to the previous record
    this.replaced.emit();
  }

  private handOver(): void {
    const isSaved = !this.current || this.current === this.inFile;
    const unsavedJson = isSaved ? this.unsavedJson : JSON.stringify({ ...this.current, saved: this.inFile?.changes });
    const pages = isStale(this.context) ? [] : this.pages; // a stale page cannot vouch for what the file has now
    const handover: Handover = { leftAt: Date.now(), pages, unsavedJson };
    try {
      sessionStorage.setItem(this.storageKey, JSON.stringify(handover));
    } catch {
      // The record exceeds the quota, but the kernel's journal has it too.
      sessionStorage.setItem(this.storageKey, JSON.stringify({ ...handover, unsavedJson: "" }));
    }
  }

  private takeOver(): void {
    const handover: Handover | null = JSON.parse(sessionStorage.getItem(this.storageKey) ?? "null");
    sessionStorage.removeItem(this.storageKey);
    if (!handover) return;
    this.unsavedJson = handover.unsavedJson;
    if (Date.now() - handover.leftAt <= MAX_HANDOVER_AGE_MS) this.pages.push(...handover.pages);
  }
}

const states = new WeakMap<Context, RecordState>();

export function getRecordState(context: Context): RecordState {
  const state = states.get(context) ?? new RecordState(context);
  states.set(context, state);
  return state;
}
