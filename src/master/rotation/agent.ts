import { statSync } from "node:fs";
import { pkiDirectory } from "../../cluster/directory/index.js";
import { KeyRing } from "../../cluster/pki/index.js";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.js";
import { publicKeyHash } from "../../lib/pki/index.js";
import { type EtcdApi, isUnavailable } from "../../store/etcd/api/index.js";
import { POLL_MS, STORE_REQUEST_TIMEOUT_MS } from "./limits.js";
import { KEYS_BY_ROTATION_KIND } from "./phases.js";
import { type NewKeys, type Report, type Rotation, type RotationState, RotationStore } from "./record.js";
import { hasRenewedCa, syncRenewedCas } from "./renewed-cas.js";
import { Recipient } from "./sealed.js";

export interface KeyRotationAgentOptions {
  readonly dataDir: string;
  /** This master's member ID in hexadecimal. */
  readonly memberId: string;
  readonly etcd: EtcdApi;
  /**
   * Returns the version of the rotation record (the rotation's entries in the store) as the local member sees it. The value changes
   * whenever an entry changes, and is "" if there are no entries.
   */
  readonly readRecordVersion: () => string;
  readonly clock: Clock;
  readonly log: Log;
  /** Reissues this master's certificates if they were issued by a CA other than the one that now signs. */
  readonly reissue: () => void;
  /** Makes the running master reload its key and certificate files. */
  readonly reload: () => Promise<void>;
  /** Called after the old CAs have been removed. */
  readonly onOldCasDropped: () => void;
  /** Called when a rotation in which this process took part has completed. */
  readonly onFinished: () => void;
}

/**
 * Carries out a key rotation on one master. `trimast rotate` writes the current phase (trust the new key, sign with it, drop
 * the old one) to the store. Each master polls that record, updates its key files, reloads them, and reports back. A
 * `KeyRing` manages the files of one CA or signing key. When nothing has changed, a poll only reads the mtime of the key
 * directory and the version of the record.
 */
export class KeyRotationAgent {
  readonly #options: KeyRotationAgentOptions;
  readonly #rotationStore: RotationStore;
  readonly #task: DelayedTask;
  /** A temporary key pair. The new private keys are encrypted to it before they are sent through the store. */
  #recipient: Recipient | undefined;
  /** The versions of the key files and of the rotation record at the last successful poll. */
  #lastVersions = { files: "", record: "" };
  #lastFailure = "";
  /** The phase that this process has applied last, as ROTATION_ID/PHASE, or "" if there is none. */
  #appliedPhase = "";

  constructor(options: KeyRotationAgentOptions) {
    const { etcd, clock, log } = options;
    this.#options = options;
    this.#rotationStore = new RotationStore(etcd, () => ({
      user: "root",
      deadlineMonotonicMs: clock.monotonicMs() + STORE_REQUEST_TIMEOUT_MS,
    }));
    const logFailure = (error: Error): void => {
      const { message } = error;
      if (!isUnavailable(error) && message !== this.#lastFailure) log.warn("cannot apply the cluster's key changes", { why: message });
      this.#lastFailure = message;
    };
    // A `DelayedTask` repeats until `run` reports that the work is done. Polling is never done, so it continues until `stop`.
    const isDone = false;
    this.#task = new DelayedTask({ clock, onError: logFailure, rerunDelayMs: POLL_MS, run: () => this.#poll().then(() => isDone) });
    this.#task.scheduleAfter(POLL_MS);
  }
  stop(): void {
    this.#task.stop();
  }

  async #poll(): Promise<void> {
    const { dataDir, reissue, reload } = this.#options;
    // Files are replaced by renaming, so the directory's mtime reveals any change.
    const files = String(statSync(pkiDirectory(dataDir), { throwIfNoEntry: false })?.mtimeMs ?? "");
    const versions = { files, record: this.#options.readRecordVersion() };
    if (versions.files === this.#lastVersions.files && versions.record === this.#lastVersions.record) return;
    // Independently of rotations, a master renews a CA certificate that expires soon, and keeps its key. `syncRenewedCas` publishes such
    // certificates in the rotation record, and installs those of other masters. It returns true if it has changed a local file.
    const hasNothingToSync = versions.record === "" && !hasRenewedCa(dataDir);
    const state = hasNothingToSync ? undefined : await this.#rotationStore.read();
    if (state !== undefined && (await syncRenewedCas(dataDir, this.#rotationStore, state))) reissue();
    if (state?.rotation === undefined) await reload();
    else await this.#applyAndReport(state, state.rotation);
    if (state?.rotation === undefined && this.#appliedPhase !== "") {
      this.#appliedPhase = "";
      this.#options.onFinished();
    }
    this.#lastVersions = versions;
    this.#lastFailure = "";
  }

  async #applyAndReport(state: RotationState, rotation: Rotation): Promise<void> {
    const { memberId, log, reload } = this.#options;
    const { kind, phase } = rotation;
    const isReported = (report: Report): boolean => JSON.stringify(report) === JSON.stringify(state.reports.get(memberId));
    const sendIfChanged = async (report: Report): Promise<boolean> =>
      !isReported(report) && this.#rotationStore.report(state, memberId, report);
    // Do not apply a confirmed phase again. Applying creates a lock file, which changes the directory's mtime and would
    // make every poll apply the phase once more.
    if (isReported({ phase, kind: "confirmed" }) && this.#appliedPhase === `${rotation.id}/${phase}`) return reload();
    const report = await this.#apply(state, rotation).catch(async (error: Error) => {
      await sendIfChanged({ phase, kind: "failed", problem: error.message });
      throw error;
    });
    if ((await sendIfChanged(report)) && report.kind === "confirmed") log.info("key rotation: phase confirmed", { keys: kind, phase });
  }

  async #apply(state: RotationState, { id, kind, phase, next: newKeyIds }: Rotation): Promise<Report> {
    // The errors below are printed by `trimast rotate` after this master's name, so "it" means this master.
    const { dataDir, reissue, reload, onOldCasDropped } = this.#options;
    const rings = KEYS_BY_ROTATION_KIND[kind].map((name) => new KeyRing(dataDir, name)).filter((ring) => ring.exists);
    const newKeys = rings.map((ring) => {
      const keyId = newKeyIds[ring.name];
      if (keyId === undefined) throw new Error(`it uses ${ring.keyFile}, which the master that began the rotation does not have`);
      if (!ring.canSign) throw new Error(`${ring.keyFile} is missing: copy it from another master`);
      return { ring, keyId };
    });
    for (const { ring, keyId } of newKeys) {
      if (ring.find(keyId) !== undefined) continue;
      // This master does not have the new key yet. If `trimast rotate` has delivered it, `open` decrypts it. Otherwise, request it.
      this.#recipient ??= new Recipient();
      const encryptedKeys = state.deliveries.get(this.#options.memberId);
      const decrypted = encryptedKeys && this.#recipient.open(encryptedKeys);
      if (decrypted === undefined) return { phase, kind: "needsKeys", publicKey: this.#recipient.publicKey };
      const delivered = (JSON.parse(decrypted) as NewKeys)[ring.name];
      if (delivered === undefined || publicKeyHash(delivered.keyPem) !== keyId) throw new Error(`it was sent a wrong ${ring.name}.key`);
      ring.trust(delivered);
    }
    if (phase !== "trust") for (const { ring, keyId } of newKeys) ring.signWith(keyId);
    if (phase === "drop") for (const { ring, keyId } of newKeys) ring.dropOthers(keyId);
    const isCaRotation = kind === "authority";
    if (isCaRotation) reissue();
    await reload();
    if (isCaRotation && phase === "drop") onOldCasDropped();
    this.#appliedPhase = `${id}/${phase}`;
    return { phase, kind: "confirmed" };
  }
}
