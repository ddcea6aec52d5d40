import { statSync } from "node:fs";
import { pkiDirectory } from "../../cluster/directory/index.ts";
import { KeyRing } from "../../cluster/pki/index.ts";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import { publicKeyHash } from "../../lib/pki/index.ts";
import { type EtcdApi, isUnavailable } from "../../store/etcd/api/index.ts";
import { POLL_MS, STORE_REQUEST_TIMEOUT_MS } from "./limits.ts";
import { KEYS_BY_ROTATION_KIND } from "./phases.ts";
import { type NewKeys, type Report, type Rotation, type RotationState, RotationStore } from "./record.ts";
import { hasRenewedCa, syncRenewedCas } from "./renewed-cas.ts";
import { Recipient } from "./sealed.ts";

// `trimast rotate` replaces the cluster's CAs (certificate authorities) or its token signing key, in three phases:
// 1. "trust": the new key is accepted in addition to the old one.
// 2. "sign": the new key is used for signing.
// 3. "drop": the old key is removed.
//
// The command and the masters (control-plane processes) communicate through a few entries in the store, the rotation record. The command
// writes the current phase there. Each master runs an agent, which polls the record, applies the phase and writes back a report:
// - "confirmed": the master has updated its key files and reloaded them.
// - "needsKeys": the master does not have the new private keys. The report includes a temporary public key, with which the command
//   encrypts the new keys. It writes them to the record, where a later poll finds them.
// - "failed": the report includes the error message.
//
// The record also distributes renewed CA certificates. When a master has renewed one that was about to expire, its agent publishes the
// certificate, and the other agents install it.

export interface KeyRotationAgentOptions {
  readonly dataDir: string;
  /** This master's member ID in hexadecimal. */
  readonly memberId: string;
  readonly etcd: EtcdApi;
  /** Returns a value that changes whenever the rotation record changes in the local store member. It is "" if the record is empty. */
  readonly readRecordVersion: () => string;
  readonly clock: Clock;
  readonly log: Log;
  /** Reissues this master's certificates if they were issued by a CA other than the one that now signs. */
  readonly reissueCertificates: () => void;
  /** Makes the running master reload its key and certificate files. */
  readonly reloadKeys: () => Promise<void>;
  /** Called after the old CAs have been removed. */
  readonly onOldCasDropped: () => void;
  /** Called when a rotation in which this process took part has completed. */
  readonly onFinished: () => void;
}

/** One CA or signing key that is being replaced. */
interface RotationTarget {
  /** Manages the key's files, which hold both the old and the new key during a rotation. */
  readonly ring: KeyRing;
  /** The hash of the new public key. */
  readonly newKeyId: string;
}

/** Carries out key rotations on one master. */
export class KeyRotationAgent {
  readonly #options: KeyRotationAgentOptions;
  readonly #rotationStore: RotationStore;
  readonly #task: DelayedTask;
  /** The temporary key pair for receiving the new private keys. */
  #decryptionKeyPair: Recipient | undefined;
  /** The versions of the key files and of the rotation record at the last successful poll. */
  #lastVersions = { files: "", record: "" };
  #lastFailure = "";
  /** The rotation in progress, in the phase that this process has applied last. */
  #lastApplied: Pick<Rotation, "id" | "phase"> | undefined;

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
    const { dataDir, reissueCertificates, reloadKeys } = this.#options;
    // Files are replaced by renaming, so the directory's mtime reveals any change.
    const directoryMtime = String(statSync(pkiDirectory(dataDir), { throwIfNoEntry: false })?.mtimeMs ?? "");
    const versions = { files: directoryMtime, record: this.#options.readRecordVersion() };
    if (versions.files === this.#lastVersions.files && versions.record === this.#lastVersions.record) return;

    const hasRecord = versions.record !== "";
    let state: RotationState | undefined;
    if (hasRecord || hasRenewedCa(dataDir)) {
      state = await this.#rotationStore.read();
      const hasInstalledRenewedCa = await syncRenewedCas(dataDir, this.#rotationStore, state);
      if (hasInstalledRenewedCa) reissueCertificates();
    }

    if (state?.rotation !== undefined) {
      await this.#applyAndReport(state, state.rotation);
    } else {
      await reloadKeys();
      const hasRotationJustEnded = this.#lastApplied !== undefined;
      this.#lastApplied = undefined;
      if (hasRotationJustEnded) this.#options.onFinished();
    }

    this.#lastVersions = versions;
    this.#lastFailure = "";
  }

  async #applyAndReport(state: RotationState, rotation: Rotation): Promise<void> {
    const { memberId, log, reloadKeys } = this.#options;
    const { id, kind, phase } = rotation;
    const isReported = (report: Report): boolean => JSON.stringify(report) === JSON.stringify(state.reports.get(memberId));
    const sendIfChanged = async (report: Report): Promise<boolean> =>
      !isReported(report) && this.#rotationStore.report(state, memberId, report);

    // Do not apply a confirmed phase again. Applying creates a lock file, which changes the directory's mtime and would
    // make every poll apply the phase once more.
    const isApplied = this.#lastApplied?.phase === phase && this.#lastApplied.id === id;
    if (isApplied && isReported({ phase, kind: "confirmed" })) return reloadKeys();

    const report = await this.#apply(state, rotation).catch(async (error: Error) => {
      // `trimast rotate` prints the message after this master's name, which is why the errors below call the master "it".
      await sendIfChanged({ phase, kind: "failed", problem: error.message });
      throw error;
    });
    const wasSent = await sendIfChanged(report);
    if (wasSent && report.kind === "confirmed") log.info("key rotation: phase confirmed", { keys: kind, phase });
  }

  /** Each phase repeats the steps of the earlier ones, which are idempotent. */
  async #apply(state: RotationState, rotation: Rotation): Promise<Report> {
    const { dataDir, memberId, reissueCertificates, reloadKeys, onOldCasDropped } = this.#options;
    const { id, kind, phase } = rotation;
    const targets = listTargets(dataDir, rotation);

    for (const target of targets) {
      const hasNewKey = target.ring.find(target.newKeyId) !== undefined;
      if (hasNewKey) continue;
      this.#decryptionKeyPair ??= new Recipient();
      const encryptedKeys = state.encryptedKeys.get(memberId);
      // Decryption yields undefined if the keys were encrypted for another key pair, such as the one from before a restart.
      const decryptedJson = encryptedKeys && this.#decryptionKeyPair.open(encryptedKeys);
      if (decryptedJson === undefined) return { phase, kind: "needsKeys", publicKey: this.#decryptionKeyPair.publicKey };
      trustNewKey(target, JSON.parse(decryptedJson) as NewKeys);
    }
    if (phase !== "trust") for (const { ring, newKeyId } of targets) ring.signWith(newKeyId);
    if (phase === "drop") for (const { ring, newKeyId } of targets) ring.dropOthers(newKeyId);

    const isCaRotation = kind === "authority";
    if (isCaRotation) reissueCertificates();
    await reloadKeys();
    if (isCaRotation && phase === "drop") onOldCasDropped();
    this.#lastApplied = { id, phase };
    return { phase, kind: "confirmed" };
  }
}

function listTargets(dataDir: string, rotation: Rotation): readonly RotationTarget[] {
  const rings = KEYS_BY_ROTATION_KIND[rotation.kind].map((name) => new KeyRing(dataDir, name)).filter((ring) => ring.exists);
  return rings.map((ring) => {
    const newKeyId = rotation.next[ring.name];
    if (newKeyId === undefined) throw new Error(`it uses ${ring.keyFile}, which the master that began the rotation does not have`);
    if (!ring.canSign) throw new Error(`${ring.keyFile} is missing: copy it from another master`);
    return { ring, newKeyId };
  });
}

function trustNewKey({ ring, newKeyId }: RotationTarget, receivedKeys: NewKeys): void {
  const key = receivedKeys[ring.name];
  if (key === undefined || publicKeyHash(key.keyPem) !== newKeyId) throw new Error(`it was sent a wrong ${ring.name}.key`);
  ring.trust(key);
}
