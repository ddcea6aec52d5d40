import type { BackupStatus } from "../../cluster/control/index.ts";
import { readClusterFile } from "../../cluster/directory/index.ts";
import { type BackupSettings, type ClusterSpec, VERSION } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { DelayedTask, type Host } from "../../lib/host/index.ts";
import { BackupFailed, toBackupFailed } from "./failure.ts";
import { readBackups, removeUnfinished, resolveBackupFolder } from "./folder.ts";
import { OVERDUE_AFTER_MS, RETRY_DELAY_MS, SCAN_INTERVAL_MS, STOP_TIMEOUT_MS } from "./limits.ts";
import { type BackupReason, findLatestBackup, type NextBackup, planNextBackup, type SizedBackup } from "./plan.ts";
import { type SaveBackupOptions, saveBackup } from "./save.ts";
import type { SnapshotChunks } from "./write.ts";

/** The store member that runs in this process. */
export interface BackupSource {
  snapshot(): SnapshotChunks;
  /**
   * Returns why the member's data is suspect (for example, it is under repair), or undefined. Suspect data is not
   * backed up, because it would displace good backups.
   */
  suspectDataReason(): string | undefined;
}

export interface BackupSchedulerOptions {
  /** The data directory that contains cluster.json. */
  readonly dataDir: string;
  /** The name of the master (control-plane process) whose data is backed up. */
  readonly name: string;
  /** The cluster's configuration when this master started. */
  readonly specAtStartup: ClusterSpec;
  /** The backup settings in effect: `specAtStartup.backups`, or the defaults. */
  readonly settings: BackupSettings;
  readonly source: BackupSource;
  readonly host: Pick<Host, "clock" | "log">;
}

/**
 * Saves periodic snapshots of the store for one running master (control-plane process), and further ones on request,
 * such as before an upgrade.
 *
 * The schedule is derived from the files in the backup folder. A periodic task scans that folder, computes when the next backup is due,
 * and saves one if that time has come. Failures are logged, retried, and shown by `trimast status`.
 */
export class BackupScheduler {
  readonly #options: BackupSchedulerOptions;
  readonly #task: DelayedTask;
  readonly #startedAtMonotonicMs: number;
  /** The backups found by the last scan of the folder, newest first. */
  #backups: readonly SizedBackup[] = [];
  /** The most recent failure to scan the folder or to save a backup, until it is resolved. */
  #failure: BackupFailed | undefined;
  /** This is kept only to recognize whether `#failure` came from a scan. */
  #lastScanFailure: BackupFailed | undefined;
  #failureCount = 0;
  /** Serializes access to the folder. */
  #queue: Promise<unknown> = Promise.resolve();
  /** Concurrent requests with the same reason share one backup, which bounds the queue. */
  readonly #pendingByReason = new Map<BackupReason, Promise<{ readonly path: string }>>();
  #isStopped = false;

  constructor(options: BackupSchedulerOptions) {
    this.#options = options;
    const { clock } = options.host;
    this.#startedAtMonotonicMs = clock.monotonicMs();
    // When a run of the task fails, `#enqueue` has already logged the failure and recorded it in the status.
    const ignoreFailure = (): void => {};
    this.#task = new DelayedTask({
      clock,
      onError: ignoreFailure,
      rerunDelayMs: Math.min(RETRY_DELAY_MS, options.settings.intervalMs),
      run: () => this.#backUpIfDue(),
    });
  }

  start(): void {
    this.#task.scheduleAfter(0);
  }

  /** Aborts the backup in progress, and waits up to STOP_TIMEOUT_MS for it to end. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#task.stop();
    await new Promise<void>((resolve) => {
      const timeout = this.#options.host.clock.after(STOP_TIMEOUT_MS, resolve);
      void this.#queue.then(() => {
        timeout.cancel();
        resolve();
      });
    });
  }

  /** Saves a backup now, or after the one in progress. Rejects with BackupFailed. */
  save(reason: BackupReason): Promise<{ readonly path: string }> {
    const pending = this.#pendingByReason.get(reason);
    if (pending !== undefined) return pending;
    const saved = this.#enqueue(() => this.#save(reason)).finally(() => this.#pendingByReason.delete(reason));
    this.#pendingByReason.set(reason, saved);
    return saved;
  }

  get status(): BackupStatus {
    const nowMs = this.#options.host.clock.wallMs();
    const last = findLatestBackup(this.#backups, nowMs);
    return {
      isOverdue: nowMs - this.#planNext().atMs > OVERDUE_AFTER_MS,
      failures: this.#failureCount,
      ...omitUndefined({
        last: last && {
          path: last.path,
          time: last.time.toISOString(),
          ageMs: Math.round(nowMs - last.time.getTime()),
          reason: last.reason,
          bytes: last.bytes,
        },
        failure: this.#failure && { why: this.#failure.message, fix: this.#failure.fix },
        // This tells the user why backups are being skipped.
        doubt: this.#options.source.suspectDataReason(),
      }),
    };
  }

  #planNext(): NextBackup {
    const { host, settings } = this.#options;
    const nowMs = host.clock.wallMs();
    const startedMs = nowMs - (host.clock.monotonicMs() - this.#startedAtMonotonicMs);
    // If the latest backup was saved by another release of Trimast, the master was upgraded and a backup is due immediately.
    return planNextBackup({ backups: this.#backups, release: VERSION, intervalMs: settings.intervalMs, startedMs, nowMs });
  }

  /** The body of the periodic task. It schedules its own next run, and returns true to indicate that no retry is needed. */
  async #backUpIfDue(): Promise<boolean> {
    const { host, source, settings } = this.#options;
    await this.#enqueue(() => this.#scanFolder()).catch((failure: BackupFailed) => {
      this.#lastScanFailure = failure;
      throw failure;
    });
    // A successful scan resolves a failed scan. A failure to save remains in the status until a backup succeeds.
    if (this.#failure === this.#lastScanFailure) this.#failure = undefined;

    const { reason, atMs } = this.#planNext();
    const waitMs = atMs - host.clock.wallMs();
    const isDue = waitMs <= 0;
    if (isDue && source.suspectDataReason() === undefined) await this.save(reason);

    const nextBackupInMs = isDue ? settings.intervalMs : waitMs;
    this.#task.scheduleAfter(Math.min(nextBackupInMs, SCAN_INTERVAL_MS));
    return true;
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(work).catch((error: unknown) => Promise.reject(this.#recordFailure(toBackupFailed(error))));
    this.#queue = done.catch(() => {});
    return done;
  }
  #recordFailure(failure: BackupFailed): BackupFailed {
    if (this.#isStopped) return failure;
    this.#failure = failure;
    this.#failureCount++;
    this.#options.host.log.warn("backup failed", { why: failure.message, fix: failure.fix });
    return failure;
  }

  async #scanFolder(): Promise<void> {
    const { dataDir, name, settings } = this.#options;
    const folder = resolveBackupFolder({ dataDir, name, spec: { backups: settings } });
    await removeUnfinished(folder, name);
    this.#backups = await readBackups(folder, name);
  }

  async #save(reason: BackupReason): Promise<{ readonly path: string }> {
    const { dataDir, name, host } = this.#options;
    this.#throwIfCannotSave();
    const clusterFile = this.#readClusterFileForBackup();
    const time = new Date(host.clock.wallMs());
    const saved = await saveBackup({ dataDir, name, reason, clusterFile, chunks: this.#readChunks(), time });
    await this.#scanFolder();
    this.#failure = undefined;
    host.log.info("backup saved", { path: saved.path, reason });
    return saved;
  }

  /** Each backup includes a copy of cluster.json. It is read again, because masters and nodes may have been added since startup. */
  #readClusterFileForBackup(): SaveBackupOptions["clusterFile"] {
    const { dataDir, specAtStartup, settings } = this.#options;
    const { spec, addedNodes = [], removedNodes } = readClusterFile(dataDir) ?? { spec: specAtStartup };
    // `saveBackup` takes its settings from `spec.backups`, or uses the defaults if that is absent. The user may have edited that field,
    // but an edit must wait for the master's restart. So the result has to yield the settings from startup.
    const usesDefaultsThenAndNow = specAtStartup.backups === undefined && spec.backups === undefined;
    if (usesDefaultsThenAndNow) return { spec, addedNodes, ...(removedNodes && { removedNodes }) };
    return { spec: { ...spec, backups: settings }, addedNodes, ...(removedNodes && { removedNodes }) };
  }

  async *#readChunks(): SnapshotChunks {
    for await (const chunk of this.#options.source.snapshot()) {
      this.#throwIfCannotSave();
      yield chunk;
    }
  }
  #throwIfCannotSave(): void {
    if (this.#isStopped) throw new BackupFailed("the master is stopping", "start it again");
    const suspectReason = this.#options.source.suspectDataReason();
    if (suspectReason !== undefined) throw new BackupFailed(suspectReason, "trimast status shows the state of its data");
  }
}
