// Stores the learner's work in the notebook's metadata, and announces the backups of other copies. See `hasim.lab.record`.

import type { NotebookPanel } from "@jupyterlab/notebook";
import { Widget } from "@lumino/widgets";
import { createButton, createNotice } from "../dom";
import type { BackupNotice, RecordMessage } from "../generated/messages";
import { TEXTS } from "../texts";
import type { Connection } from "./connection";
import { getLanguage, isBuiltLesson } from "./notebooks";
import { getRecordState } from "./record_state";

export { RECORD_KEY } from "./record_state";

/** The line above the notebook that names a backup. */
class BackupLine {
  /** Whether the learner has asked for a switch that the kernel has not made yet. */
  isSwitching = false;
  private widget: Widget | undefined;
  private shown = "null";

  constructor(
    private readonly panel: NotebookPanel,
    private readonly connection: Connection,
  ) {}

  show(backup: BackupNotice | null, hasSwitched: boolean): void {
    if (JSON.stringify(backup) === this.shown) return;
    this.shown = JSON.stringify(backup);
    this.widget?.dispose();
    if (!backup) return;
    const { record: texts, update } = TEXTS[getLanguage(this.panel)];
    const { file, can_switch: canSwitch, age, error } = backup;
    let text = hasSwitched ? texts.switched(file) : texts.differs[age](file);
    if (!canSwitch) text = error ? texts.failed(error) : texts.damaged(file);
    const node = createNotice(text);
    const label = hasSwitched ? texts.switchBack : texts.switch;
    if (canSwitch) node.append(createButton("hasim-switch-copy", label, () => void this.switchTo(file)));
    node.append(createButton("hasim-dismiss-copy", update.close, () => this.dismiss(file)));
    this.widget = new Widget({ node });
    this.widget.addClass("hasim-other-copy");
    this.panel.contentHeader.addWidget(this.widget);
  }

  private async switchTo(file: string): Promise<void> {
    await this.connection.ensureKernel();
    this.isSwitching = true;
    this.connection.call("switch_to_backup", file);
  }

  private dismiss(file: string): void {
    this.widget?.dispose();
    this.connection.call("dismiss_backup", file);
  }
}

/** Keep the notebook's record in step with the kernel's. `restore` rebuilds the Boards at the learner's request. */
export function attachRecord(panel: NotebookPanel, connection: Connection, restore: () => Promise<void>): void {
  const state = getRecordState(panel.context);
  const line = new BackupLine(panel, connection);
  state.replaced.connect(() => connection.sendHandshake(), panel);
  state.saved.connect((_, version) => connection.call("mark_saved", version ?? null), panel);

  async function rebuild(hasSwitched: boolean): Promise<void> {
    // Another notebook's kernel may hold the user's variables. Its Boards just stop saving.
    const isLesson = isBuiltLesson(panel) || panel.hasClass("hasim-lesson");
    if (isLesson) await panel.sessionContext.restartKernel();
    if (hasSwitched) await restore();
  }

  connection.subscribe("hasim.record", ({ pages, record, is_replaced: isReplaced, backup }: RecordMessage) => {
    if (!pages.includes(state.pages[0])) return void connection.guard.verify(); // another page may have another file
    const needsRebuild = isReplaced && !state.isLoading;
    const hasSwitched = line.isSwitching && isReplaced;
    if (isReplaced || backup?.error) line.isSwitching = false;
    state.accept(record);
    line.show(backup, hasSwitched);
    if (needsRebuild) rebuild(hasSwitched).catch(console.warn);
  });
}
