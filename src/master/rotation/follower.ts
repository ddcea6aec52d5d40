import { statSync } from "node:fs";
import { pkiDirectory } from "../../cluster/directory/index.js";
import { KeyRing } from "../../cluster/pki/index.js";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.js";
import { publicKeyHash } from "../../lib/pki/index.js";
import { type EtcdApi, isUnavailable } from "../../store/etcd/api/index.js";
import { CALL_MS_MAX, POLL_MS } from "./limits.js";
import { KEYS_BY_ROTATION_KIND } from "./phases.js";
import { type NewKeys, type Report, type Rotation, type RotationState, RotationStore } from "./record.js";
import { hasRenewedCa, syncRenewedCas } from "./renewed.js";
import { Recipient } from "./sealed.js";

export interface FollowerOptions {
  readonly dataDir: string;
  /** This master's member id, in hexadecimal digits. */
  readonly memberId: string;
  readonly etcd: EtcdApi;
  /** Returns a value that changes with the keys below `KEYS_PREFIX` in this member's copy of the store, or "" if there are none. */
  readonly recordStamp: () => string;
  readonly clock: Clock;
  readonly log: Log;
  /** Reissues this master's certificates if their CA is no longer the signing one. */
  readonly reissue: () => void;
  /** Resolves when the running master uses the current contents of its files. */
  readonly reload: () => Promise<void>;
  /** Called when the former CAs were dropped. */
  readonly onOldCasDropped: () => void;
  /** Called when a rotation in which this process took part has ended. */
  readonly onFinished: () => void;
}

/**
 * Carries out a key rotation on one master. `trimast rotate` writes the current phase (trust the new key, sign with it,
 * drop the old one) to the store. Each master polls that record, updates its key files, reloads them, and reports back.
 * When idle, a poll costs one stat and one lookup.
 */
export class KeyFollower {
  readonly #options: FollowerOptions;
  readonly #record: RotationStore;
  readonly #task: DelayedTask;
  /** The temporary key pair for which the new private keys are encrypted on their way through the store. */
  #recipient: Recipient | undefined;
  /** The change markers of the key files and of the store's record, as they were at the last successful poll. */
  #handledStamps = { files: "", record: "" };
  #lastFailure = "";
  /** The phase that this process has applied last. */
  #appliedPhase = "";

  constructor(options: FollowerOptions) {
    const { etcd, clock, log } = options;
    this.#options = options;
    this.#record = new RotationStore(etcd, () => ({ user: "root", deadlineMonotonicMs: clock.monotonicMs() + CALL_MS_MAX }));
    const failed = (error: Error): void => {
      const { message } = error;
      if (!isUnavailable(error) && message !== this.#lastFailure) log.warn("cannot follow the cluster's keys", { why: message });
      this.#lastFailure = message;
    };
    this.#task = new DelayedTask({ clock, failed, againMs: POLL_MS, run: () => this.#check().then(() => false) });
    this.#task.after(POLL_MS);
  }
  stop(): void {
    this.#task.stop();
  }

  async #check(): Promise<void> {
    const { dataDir, recordStamp, reissue, reload } = this.#options;
    // Files are replaced by renaming, which changes their directory.
    const files = String(statSync(pkiDirectory(dataDir), { throwIfNoEntry: false })?.mtimeMs ?? "");
    const stamps = { files, record: recordStamp() };
    if (stamps.files === this.#handledStamps.files && stamps.record === this.#handledStamps.record) return;
    const state = stamps.record === "" && !hasRenewedCa(dataDir) ? undefined : await this.#record.read();
    if (state !== undefined && (await syncRenewedCas(dataDir, this.#record, state))) reissue();
    if (state?.rotation === undefined) await reload();
    else await this.#applyAndReport(state, state.rotation);
    if (state?.rotation === undefined && this.#appliedPhase !== "") {
      this.#appliedPhase = "";
      this.#options.onFinished();
    }
    this.#handledStamps = stamps;
    this.#lastFailure = "";
  }

  async #applyAndReport(state: RotationState, rotation: Rotation): Promise<void> {
    const { memberId, log, reload } = this.#options;
    const { kind, phase } = rotation;
    const isReported = (report: Report): boolean => JSON.stringify(report) === JSON.stringify(state.reports.get(memberId));
    const sendIfChanged = async (report: Report): Promise<boolean> => !isReported(report) && this.#record.report(state, memberId, report);
    // Applying takes the directory's lock, which changes the stamp: it must not be repeated for that reason alone.
    if (isReported({ phase, kind: "confirmed" }) && this.#appliedPhase === `${rotation.id}/${phase}`) return reload();
    const report = await this.#apply(state, rotation).catch(async (error: Error) => {
      await sendIfChanged({ phase, kind: "failed", problem: error.message });
      throw error;
    });
    if ((await sendIfChanged(report)) && report.kind === "confirmed") log.info("key rotation: phase confirmed", { keys: kind, phase });
  }

  async #apply(state: RotationState, { id, kind, phase, next }: Rotation): Promise<Report> {
    const { dataDir, reissue, reload, onOldCasDropped } = this.#options;
    const rings = KEYS_BY_ROTATION_KIND[kind].map((name) => new KeyRing(dataDir, name)).filter((ring) => ring.isUsed);
    const nextKeys = rings.map((ring) => {
      const key = next[ring.name];
      if (key === undefined) throw new Error(`it uses ${ring.keyFile}, which the master that began the rotation does not have`);
      if (!ring.canSign) throw new Error(`${ring.keyFile} is missing: copy it from another master`);
      return { ring, key };
    });
    for (const { ring, key } of nextKeys) {
      if (ring.find(key) !== undefined) continue;
      this.#recipient ??= new Recipient();
      const sealed = state.deliveries.get(this.#options.memberId);
      const decrypted = sealed && this.#recipient.open(sealed);
      if (decrypted === undefined) return { phase, kind: "needsKeys", publicKey: this.#recipient.publicKey };
      const delivered = (JSON.parse(decrypted) as NewKeys)[ring.name];
      if (delivered === undefined || publicKeyHash(delivered.keyPem) !== key) throw new Error(`it was sent a wrong ${ring.name}.key`);
      ring.trust(delivered);
    }
    if (phase !== "trust") for (const { ring, key } of nextKeys) ring.signWith(key);
    if (phase === "drop") for (const { ring, key } of nextKeys) ring.dropOthers(key);
    if (kind === "authority") reissue();
    await reload();
    if (kind === "authority" && phase === "drop") onOldCasDropped();
    this.#appliedPhase = `${id}/${phase}`;
    return { phase, kind: "confirmed" };
  }
}
