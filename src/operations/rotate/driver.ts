import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { masterDirectory, REMOVED_FILE } from "../../cluster/directory/index.js";
import { KeyRing, kubeconfigPath, type RingName } from "../../cluster/pki/index.js";
import { httpsTransport, RestClient, readKubeconfig, retryOnUnknownOutcome, pause as sleep } from "../../kube/client/index.js";
import { hexId } from "../../lib/base/index.js";
import type { Clock } from "../../lib/host/index.js";
import { publicKeyHash, writeBundle } from "../../lib/pki/index.js";
import {
  decideNextAction,
  KEYS_BY_ROTATION_KIND,
  ROTATION_LIMITS as LIMITS,
  type NewKeys,
  type NextAction,
  type PendingTarget,
  type Phase,
  type Rotation,
  type RotationKind,
  type RotationProgress,
  type RotationState,
  RotationStore,
  seal,
} from "../../master/rotation/index.js";
import { GRPC, type Member, RemoteError } from "../../store/etcd/api/index.js";
import { RemoteAdmin, RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.js";
import { OperationError, type Report } from "../base/index.js";
import { toStoreOperationError } from "../observe/remote/index.js";
import { clearNodeRotationRequest, type NodeRotationStatus, requestNodeRotation } from "./nodes.js";
import { deleteJoinTokens, publishBundles, renewTokenSecrets } from "./objects.js";

// This is the coordinator of `trimast rotate`, which replaces the cluster's CAs (the rotation kind "authority") or its service account
// signing key (the kind "tokens"). A rotation has three phases: "trust" the new key, "sign" with it, and "drop" the old one.
//
// The coordinator writes the current phase to the store (etcd), and polls until the phase is confirmed. That means that each master
// (control-plane process) has written a status report to the store, and, where the phase requires it, that the API objects are updated
// and the nodes have acknowledged it. An interrupted rotation is resumed by running the command again.
//
// Each CA or signing key is kept in a key ring: a set of files that holds both the old and the new key during a rotation.

/** A permanent error. All other errors in the polling loop are retried. */
class RotationRejectedError extends OperationError {
  constructor(message: string, fix: string) {
    super("rotationRefused", message, { fix });
  }
}

export type WaitReason = Extract<NextAction, { readonly kind: "wait" }> | { readonly kind: "error"; readonly message: string };
export type RotationEvent =
  | { readonly kind: "resumed" | "confirmed"; readonly phase: Phase }
  | { readonly kind: "waiting"; readonly phase: Phase; readonly wait: WaitReason }
  | { readonly kind: "grace"; readonly phase: Phase; readonly ms: number };
export type RotationOutcome =
  | { readonly kind: "finished"; readonly rotated: readonly RingName[] }
  | { readonly kind: "paused"; readonly phase: Phase }
  | { readonly kind: "timedOut"; readonly phase: Phase; readonly wait: WaitReason };

export interface DriverOptions {
  /** The data directory of a master on this machine. */
  readonly dataDir: string;
  readonly kind: RotationKind;
  /** The last phase to run. If it is not "drop", the command returns "paused" after it, and a later command continues the rotation. */
  readonly until: Phase;
  /** The names of the nodes whose confirmation is not required. */
  readonly skippedNodes: readonly string[];
  /**
   * The grace period, which gives pods time to reload their credentials before the next phase. By default it depends on
   * whether the cluster has real or simulated nodes.
   */
  readonly graceMs: number | undefined;
  /** How long to wait for the confirmations of one phase. */
  readonly timeoutMs: number;
  readonly endpoints: readonly string[];
  /** Builds the store client's options. It rereads the credentials on each call, because the rotation changes them. */
  readonly buildClientOptions: (endpoints: readonly string[]) => RemoteOptions;
  readonly clock: Clock;
  readonly report: Report<RotationEvent>;
}

const ID_BYTES = 6;

/** Begins a rotation, or resumes the one that the store records. */
export const rotateKeys = (options: DriverOptions): Promise<RotationOutcome> =>
  new RotationDriver(options).run().catch((error: unknown) => {
    throw toStoreOperationError(error, options.endpoints, LIMITS.STORE_REQUEST_TIMEOUT_MS);
  });

interface StoreSession {
  readonly rotationStore: RotationStore;
  readonly state: RotationState;
  readonly members: readonly Member[];
}
const memberLabel = ({ name, id }: Member): string => name || hexId(id);

class RotationDriver {
  readonly #options: DriverOptions;
  #endpoints: readonly string[];
  /** The result of the latest check of the nodes' confirmations. It is undefined if they have not been checked in this phase. */
  #nodes: NodeRotationStatus | undefined;
  /** When the current phase was confirmed. */
  #confirmedAtMs: number | undefined;
  constructor(options: DriverOptions) {
    this.#options = options;
    this.#endpoints = options.endpoints;
  }

  async run(): Promise<RotationOutcome> {
    const { clock, timeoutMs, report } = this.#options;
    let rotation = await this.#withStore((store) => this.#beginOrResume(store));
    let lastProgressMs = clock.monotonicMs();
    let lastReported = "";
    for (;;) {
      const result = await this.#withStore((store) => this.#advance(store, rotation)).catch((error: Error): WaitReason => {
        if (error instanceof RotationRejectedError) throw error;
        return { kind: "error", message: error.message };
      });
      if (result.kind === "finished" || result.kind === "paused") return result;
      const nowMs = clock.monotonicMs();
      if (result.kind === "inProgress") {
        rotation = result.rotation;
        lastProgressMs = nowMs;
      } else {
        const waitState = { phase: rotation.phase, wait: result };
        if (nowMs - lastProgressMs >= timeoutMs) return { kind: "timedOut", ...waitState };
        if (nowMs - lastProgressMs >= LIMITS.REPORT_WAIT_AFTER_MS && lastReported !== JSON.stringify(waitState)) {
          lastReported = JSON.stringify(waitState);
          report({ kind: "waiting", ...waitState });
        }
      }
      await sleep(clock, LIMITS.POLL_MS);
    }
  }

  #context() {
    return { deadlineMonotonicMs: this.#options.clock.monotonicMs() + LIMITS.STORE_REQUEST_TIMEOUT_MS };
  }
  async #withStore<T>(work: (store: StoreSession) => Promise<T>): Promise<T> {
    const etcd = new RemoteEtcd(this.#options.buildClientOptions(this.#endpoints));
    try {
      const rotationStore = new RotationStore(etcd, () => this.#context());
      const state = await rotationStore.read();
      const { members } = await etcd.memberList(this.#context(), { linearizable: true });
      return await work({ rotationStore, state, members });
    } catch (error) {
      // Move the first endpoint to the end, so that the next attempt uses another member. This one may be hung, or a learner.
      this.#endpoints = [...this.#endpoints.slice(1), ...this.#endpoints.slice(0, 1)];
      throw error;
    } finally {
      etcd.close();
    }
  }
  /**
   * Runs `work` with a Kubernetes API client. `work` may run twice, so it must be idempotent. If the cluster runs only the store and
   * no API server, this resolves with undefined.
   */
  async #withApi<T>(work: (client: RestClient) => Promise<T>): Promise<T | undefined> {
    const { dataDir, clock } = this.#options;
    if (!new KeyRing(dataDir, "ca").exists) return undefined;
    const client = new RestClient({ transport: httpsTransport(readKubeconfig(kubeconfigPath(dataDir))), clock, userAgent: "trimast" });
    return retryOnUnknownOutcome(() => work(client)).finally(() => client.close());
  }

  async #beginOrResume({ rotationStore, state, members }: StoreSession): Promise<Rotation> {
    const { dataDir, kind, report } = this.#options;
    const keyRings = KEYS_BY_ROTATION_KIND[kind].map((name) => new KeyRing(dataDir, name)).filter((ring) => ring.exists);
    this.#checkDirectory(keyRings, members);
    await this.#checkMasterVersions(members);
    const existing = state.rotation;
    if (existing !== undefined && existing.kind !== kind)
      throw new RotationRejectedError(
        `another rotation (${existing.kind}) is unfinished, in phase ${existing.phase}`,
        `trimast rotate ${existing.kind}`,
      );
    if (existing !== undefined) {
      const mastersWithKeys = members.filter(({ id }) => state.reports.get(hexId(id))?.kind === "confirmed").map(memberLabel);
      if (this.#readKeys(existing) !== undefined) {
        report({ kind: "resumed", phase: existing.phase });
        return existing;
      }
      if (mastersWithKeys.length > 0)
        throw new RotationRejectedError(
          "this master does not have the new keys yet",
          `repeat the command on ${mastersWithKeys.join(" or ")}`,
        );
      // The new keys are lost: they are not in this data directory, and no current master has confirmed the phase. Nothing can have
      // been signed with them, so the rotation can start over with other keys.
    }
    const keys = keyRings.map((ring) => ({ ring, key: ring.generate() }));
    // `trust` adds a key to the ring's files without using it for signing. Do that before the rotation is recorded in the store,
    // because a rotation whose keys were lost could not be resumed.
    for (const { ring, key } of keys) ring.trust(key);
    // The rotation's record identifies the new keys (`next`) only by the hashes of their public keys.
    const newKeyHashes = Object.fromEntries(keys.map(({ ring, key }) => [ring.name, publicKeyHash(key.keyPem)]));
    const rotation: Rotation = {
      id: randomBytes(ID_BYTES).toString("hex"),
      cluster: state.cluster,
      kind,
      phase: "trust",
      next: newKeyHashes,
    };
    if (!(await rotationStore.begin(state, rotation)))
      throw new RotationRejectedError("another rotation has just begun", "repeat the command");
    return rotation;
  }
  #checkDirectory(keyRings: readonly KeyRing[], members: readonly Member[]): void {
    const { dataDir, kind } = this.#options;
    const hasLocalData = ({ name }: Member): boolean =>
      name !== "" && existsSync(masterDirectory(dataDir, name)) && !existsSync(join(masterDirectory(dataDir, name), REMOVED_FILE));
    if (!members.some(hasLocalData))
      throw new RotationRejectedError(`no member of the cluster has its data in ${dataDir}`, "run the command on a master");
    if (keyRings.length === 0)
      throw new RotationRejectedError(
        `the cluster has no ${kind === "tokens" ? "API server, so it has no tokens to rotate" : "CA that Trimast manages"}`,
        "check the configuration: trimast config print",
      );
    // An operator may deliberately keep a CA's private key on another machine. A rotation would silently undo that.
    const ringWithoutKey = keyRings.find((ring) => !ring.canSign);
    if (ringWithoutKey !== undefined)
      throw new RotationRejectedError(
        `${ringWithoutKey.keyFile} is missing, and a rotation would write the new private key to that file`,
        "copy the missing file to every master first",
      );
  }
  /**
   * Throws if a master runs a version without rotation support. An unresponsive master is not an error; it only delays
   * the first phase.
   */
  async #checkMasterVersions(members: readonly Member[]): Promise<void> {
    const runsOlderVersion = async ({ clientUrls }: Member): Promise<boolean> => {
      if (clientUrls.length === 0) return false;
      const admin = new RemoteAdmin(this.#options.buildClientOptions(clientUrls));
      const failure: unknown = await admin.status(this.#context()).catch((error: unknown) => error);
      admin.close();
      return failure instanceof RemoteError && failure.code === GRPC.unimplemented;
    };
    const outdatedMasters = (
      await Promise.all(members.map(async (member) => ((await runsOlderVersion(member)) ? [memberLabel(member)] : [])))
    ).flat();
    if (outdatedMasters.length > 0)
      throw new RotationRejectedError(
        `an older version without key rotation is running on ${outdatedMasters.join(", ")}`,
        "install this version there, then: trimast restart --rolling",
      );
  }
  /** Reads the rotation's new keys from this master's data directory. Returns undefined if any of them is missing. */
  #readKeys({ kind, next: newKeyHashes }: Rotation): NewKeys | undefined {
    const names = KEYS_BY_ROTATION_KIND[kind].filter((name) => newKeyHashes[name] !== undefined);
    const keys = names.map((name) => [name, new KeyRing(this.#options.dataDir, name).find(newKeyHashes[name] ?? "")] as const);
    return keys.every(([, key]) => key !== undefined) ? Object.fromEntries(keys) : undefined;
  }

  /** Runs one iteration of the polling loop. */
  async #advance(
    store: StoreSession,
    expected: Rotation,
  ): Promise<WaitReason | Exclude<RotationOutcome, { kind: "timedOut" }> | InProgress> {
    const { rotationStore, state } = store;
    const { rotation } = state;
    const finished = {
      kind: "finished",
      rotated: KEYS_BY_ROTATION_KIND[expected.kind].filter((name) => expected.next[name] !== undefined),
    } as const;
    // Another command, or a write whose response was lost, may have advanced the rotation.
    if (rotation === undefined) return finished;
    if (rotation.id !== expected.id) throw new RotationRejectedError("another command has begun a new rotation", "let that one finish");
    if (rotation.phase !== expected.phase) {
      this.#confirmedAtMs = undefined;
      this.#nodes = undefined;
      return { kind: "inProgress", rotation };
    }
    const decision = await this.#evaluatePhase(store, rotation);
    if (decision.kind === "wait") {
      this.#confirmedAtMs = undefined;
      return decision;
    }
    this.#recordConfirmation(rotation.phase, decision);
    if (decision.kind === "pause") return { kind: "paused", phase: rotation.phase };
    // The phase is confirmed. The decision is to wait for the "grace" period, to "begin" the next phase, or to "finish" the rotation.
    const isCaRotation = rotation.kind === "authority";
    // Local processes reload the master's kubeconfig without confirming it, so a CA rotation gives them time before the next phase.
    const kubeconfigReloadMs = isCaRotation ? LIMITS.PHASE_PAUSE_MS : 0;
    if (decision.kind === "begin" && this.#hasWaited(kubeconfigReloadMs)) {
      // Join tokens are deleted because a removed machine could use one to obtain a node certificate from the new CA.
      if (isCaRotation && decision.phase === "sign") await this.#withApi(deleteJoinTokens);
      await rotationStore.advance(state, { ...rotation, phase: decision.phase });
    }
    if (decision.kind !== "finish") return { kind: "inProgress", rotation };
    if (isCaRotation) await this.#withApi(deleteJoinTokens);
    await this.#withApi(clearNodeRotationRequest);
    return (await rotationStore.finish(state)) ? finished : { kind: "inProgress", rotation };
  }
  #recordConfirmation(phase: Phase, decision: NextAction): void {
    if (this.#confirmedAtMs !== undefined) return;
    this.#confirmedAtMs = this.#options.clock.monotonicMs();
    this.#options.report({ kind: "confirmed", phase });
    if (decision.kind === "grace" && this.#graceMs() > 0) this.#options.report({ kind: "grace", phase, ms: this.#graceMs() });
  }
  /** Returns whether the current phase has been confirmed for at least this long. */
  #hasWaited(ms: number): boolean {
    return this.#confirmedAtMs !== undefined && this.#options.clock.monotonicMs() - this.#confirmedAtMs >= ms;
  }
  #graceMs(): number {
    if (this.#options.graceMs !== undefined) return this.#options.graceMs;
    if (this.#nodes?.hasRealNodes) return LIMITS.PODS_GRACE_MS;
    return (this.#nodes?.count ?? 0) > 0 ? LIMITS.SIMULATED_NODES_GRACE_MS : 0;
  }

  /**
   * Does the work of the current phase, and returns what to do next. `decideNextAction` is a pure function that requests one action at
   * a time. Two of them are performed here, and their results are passed back to it:
   * - "rewrite" updates the API objects that hold CA bundles or tokens.
   * - "ask" asks the nodes to confirm the phase.
   */
  async #evaluatePhase(store: StoreSession, rotation: Rotation): Promise<Exclude<NextAction, { readonly kind: "rewrite" | "ask" }>> {
    const { dataDir, until, skippedNodes: skipped } = this.#options;
    const bundle = (name: RingName): string => writeBundle(new KeyRing(dataDir, name).certificates());
    const pendingMasters = await this.#deliverKeys(store, rotation);
    // In `progress`, the fields `masters`, `objects` and `nodes` list those for which the phase is still waiting.
    let progress: RotationProgress = { ...rotation, until, masters: pendingMasters, isGraceOver: this.#hasWaited(this.#graceMs()) };
    for (;;) {
      const decision = decideNextAction(progress);
      if (decision.kind === "rewrite") {
        const pendingObjects = await this.#withApi((client) =>
          decision.objects === "bundles"
            ? publishBundles(client, rotation, { ca: bundle("ca"), frontProxyCa: bundle("front-proxy-ca") })
            : renewTokenSecrets(client, rotation),
        );
        progress = { ...progress, objects: pendingObjects ?? [] };
      } else if (decision.kind === "ask") {
        this.#nodes = await this.#withApi((client) =>
          requestNodeRotation(client, { rotation, nodeScope: decision.nodes, skipped, ca: bundle("ca") }),
        );
        progress = { ...progress, nodes: this.#nodes?.pending ?? [] };
      } else return decision;
    }
  }
  /**
   * Sends the new keys to the masters that need them, and returns the masters that have not confirmed the phase. A master requests the
   * keys by putting a temporary public key in its status report. The response (a delivery) is a store entry with the new keys,
   * encrypted with that public key.
   */
  async #deliverKeys({ rotationStore, state, members }: StoreSession, rotation: Rotation): Promise<readonly PendingTarget[]> {
    const pending: PendingTarget[] = [];
    for (const member of members) {
      const id = hexId(member.id);
      const lastReport = state.reports.get(id);
      const report = lastReport?.phase === rotation.phase ? lastReport : undefined;
      if (report?.kind === "confirmed") continue;
      pending.push({ name: memberLabel(member), problem: report?.kind === "failed" ? report.problem : undefined });
      if (report?.kind !== "needsKeys") continue;
      const lastRecipientPublicKey = state.deliveries.get(id)?.to;
      const isAlreadyDelivered = lastRecipientPublicKey === report.publicKey;
      if (isAlreadyDelivered) continue;
      const keys = this.#readKeys(rotation);
      if (keys === undefined) throw new Error(`the new keys are no longer in ${this.#options.dataDir}`);
      const encryptedKeys = seal(JSON.stringify(keys), report.publicKey);
      await rotationStore.deliver(state, id, encryptedKeys);
    }
    return pending;
  }
}
interface InProgress {
  readonly kind: "inProgress";
  readonly rotation: Rotation;
}
