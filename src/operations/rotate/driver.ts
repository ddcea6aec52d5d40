import { KeyRing, type KeyRingName, kubeconfigPath } from "../../cluster/pki/index.ts";
import { httpsTransport, RestClient, readKubeconfig, retryOnUnknownOutcome } from "../../kube/client/index.ts";
import { pause as sleep } from "../../lib/host/index.ts";
import { writeBundle } from "../../lib/pki/index.ts";
import {
  decideNextAction,
  KEYS_BY_ROTATION_KIND,
  ROTATION_LIMITS as LIMITS,
  type NextAction,
  type PendingTarget,
  type Phase,
  type Rotation,
  type RotationProgress,
  RotationStore,
} from "../../master/rotation/index.ts";
import { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";
import type { Report } from "../base/index.ts";
import { toStoreOperationError } from "../observe/remote/index.ts";
import { type BeginOptions, beginOrResume } from "./begin.ts";
import { deliverKeys } from "./keys.ts";
import { clearNodeRotationRequest, type NodeRotationStatus, requestNodeRotation } from "./nodes.ts";
import { deleteJoinTokens, publishBundles, renewTokenSecrets } from "./objects.ts";
import { RotationRejectedError, requestContext, type StoreSession } from "./session.ts";

// This is the coordinator of `trimast rotate`, which replaces the cluster's CAs (the rotation kind "authority") or its service account
// signing key (the kind "tokens"). A rotation has three phases: "trust" the new key, "sign" with it, and "drop" the old one.
//
// The coordinator writes the current phase to the store (etcd), and polls until the phase is confirmed. That takes up to three things:
// 1. Each master (control-plane process) has reported in the store that it has applied the phase.
// 2. If the phase requires it, the API objects that hold CA bundles or tokens are updated.
// 3. If the phase requires it, the nodes have acknowledged it.
// The next phase then begins, after a grace period if pods need one. An interrupted rotation is resumed by running the command again.

export type WaitReason = Extract<NextAction, { readonly kind: "wait" }> | { readonly kind: "error"; readonly message: string };

export type RotationEvent =
  | { readonly kind: "resumed" | "confirmed"; readonly phase: Phase }
  | { readonly kind: "waiting"; readonly phase: Phase; readonly wait: WaitReason }
  | { readonly kind: "grace"; readonly phase: Phase; readonly ms: number };

export type RotationOutcome =
  | { readonly kind: "finished"; readonly rotated: readonly KeyRingName[] }
  | { readonly kind: "paused"; readonly phase: Phase }
  | { readonly kind: "timedOut"; readonly phase: Phase; readonly wait: WaitReason };

/** The result of one iteration of the polling loop. */
type StepResult =
  { readonly kind: "inProgress"; readonly rotation: Rotation } | WaitReason | Exclude<RotationOutcome, { kind: "timedOut" }>;

export interface DriverOptions extends BeginOptions {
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
  readonly report: Report<RotationEvent>;
}

/** Begins a rotation, or resumes the one that the store records. */
export const rotateKeys = (options: DriverOptions): Promise<RotationOutcome> =>
  new RotationDriver(options).run().catch((error: unknown) => {
    throw toStoreOperationError(error, options.endpoints, LIMITS.STORE_REQUEST_TIMEOUT_MS);
  });

const isCaRotation = ({ kind }: Rotation): boolean => kind === "authority";

const finishedResult = ({ kind, next: newKeyHashes }: Rotation): StepResult => ({
  kind: "finished",
  rotated: KEYS_BY_ROTATION_KIND[kind].filter((name) => newKeyHashes[name] !== undefined),
});

class RotationDriver {
  readonly #options: DriverOptions;
  #endpoints: readonly string[];
  /** The result of the latest check of the nodes' confirmations. It is undefined if they have not been checked in this phase. */
  #nodeStatus: NodeRotationStatus | undefined;
  /** When the current phase was confirmed. */
  #confirmedAtMs: number | undefined;

  constructor(options: DriverOptions) {
    this.#options = options;
    this.#endpoints = options.endpoints;
  }

  async run(): Promise<RotationOutcome> {
    const { clock, timeoutMs, report } = this.#options;
    let rotation = await this.#withStore((store) => beginOrResume(store, this.#options, report));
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
        const waitedMs = nowMs - lastProgressMs;
        if (waitedMs >= timeoutMs) return { kind: "timedOut", ...waitState };
        const isNewWait = lastReported !== JSON.stringify(waitState);
        if (isNewWait && waitedMs >= LIMITS.REPORT_WAIT_AFTER_MS) {
          lastReported = JSON.stringify(waitState);
          report({ kind: "waiting", ...waitState });
        }
      }
      await sleep(clock, LIMITS.POLL_MS);
    }
  }

  /** Runs one iteration of the polling loop. */
  async #advance(store: StoreSession, expected: Rotation): Promise<StepResult> {
    // Another command, or a write whose response was lost, may have advanced the rotation.
    const { rotation } = store.state;
    if (rotation === undefined) return finishedResult(expected);
    if (rotation.id !== expected.id) throw new RotationRejectedError("another command has begun a new rotation", "let that one finish");
    if (rotation.phase !== expected.phase) {
      this.#confirmedAtMs = undefined;
      this.#nodeStatus = undefined;
      return { kind: "inProgress", rotation };
    }

    const decision = await this.#evaluatePhase(store, rotation);
    if (decision.kind === "wait") {
      this.#confirmedAtMs = undefined;
      return decision;
    }

    this.#recordConfirmation(rotation.phase, decision);
    if (decision.kind === "pause") return { kind: "paused", phase: rotation.phase };
    if (decision.kind === "finish") return this.#finish(store, rotation);
    if (decision.kind === "begin") await this.#beginPhaseWhenDue(store, rotation, decision.phase);
    return { kind: "inProgress", rotation };
  }

  /**
   * Does the work of the current phase, and returns what to do next. `decideNextAction` does no I/O, so it asks for the work that it
   * needs. For example, it returns "notifyNodes", and is then called again with the nodes that have not confirmed the phase yet.
   */
  async #evaluatePhase(
    store: StoreSession,
    rotation: Rotation,
  ): Promise<Exclude<NextAction, { readonly kind: "updateObjects" | "notifyNodes" }>> {
    const { dataDir, until } = this.#options;
    // Send the new keys to the masters that have requested them, and find out which masters have yet to confirm the phase.
    const pendingMasters = await deliverKeys(dataDir, store, rotation);
    const isGraceOver = this.#isConfirmedFor(this.#graceMs());
    let progress: RotationProgress = { ...rotation, lastPhaseToRun: until, pendingMasters, isGraceOver };
    for (;;) {
      const decision = decideNextAction(progress);
      if (decision.kind === "updateObjects") {
        const pendingObjects = await this.#updateObjects(rotation, decision.objects);
        progress = { ...progress, pendingObjects };
      } else if (decision.kind === "notifyNodes") {
        const pendingNodes = await this.#notifyNodes(rotation, decision.nodes);
        progress = { ...progress, pendingNodes };
      } else return decision;
    }
  }

  /** Updates the API objects that hold CA bundles or tokens. Returns those that are still outdated. */
  async #updateObjects(rotation: Rotation, content: "bundles" | "tokenSecrets"): Promise<readonly PendingTarget[]> {
    const pending = await this.#withApi((client) => {
      if (content === "tokenSecrets") return renewTokenSecrets(client, rotation);
      return publishBundles(client, rotation, { ca: this.#readCaBundle("ca"), frontProxyCa: this.#readCaBundle("front-proxy-ca") });
    });
    return pending ?? [];
  }

  /** Publishes the phase to the nodes. Returns those that have not confirmed it yet. */
  async #notifyNodes(rotation: Rotation, nodeScope: "real" | "all"): Promise<readonly PendingTarget[]> {
    this.#nodeStatus = await this.#withApi((client) =>
      requestNodeRotation(client, { rotation, nodeScope, skipped: this.#options.skippedNodes, ca: this.#readCaBundle("ca") }),
    );
    return this.#nodeStatus?.pending ?? [];
  }

  #readCaBundle(name: KeyRingName): string {
    return writeBundle(new KeyRing(this.#options.dataDir, name).certificates());
  }

  async #beginPhaseWhenDue({ rotationStore, state }: StoreSession, rotation: Rotation, nextPhase: Phase): Promise<void> {
    if (isCaRotation(rotation)) {
      // Other processes on a master's machine use its kubeconfig. They send no confirmation, so give them time to reload that file.
      if (!this.#isConfirmedFor(LIMITS.PHASE_PAUSE_MS)) return;
      // Join tokens are deleted because a removed machine could use one to obtain a node certificate from the new CA.
      if (nextPhase === "sign") await this.#withApi(deleteJoinTokens);
    }
    await rotationStore.advance(state, { ...rotation, phase: nextPhase });
  }

  async #finish({ rotationStore, state }: StoreSession, rotation: Rotation): Promise<StepResult> {
    if (isCaRotation(rotation)) await this.#withApi(deleteJoinTokens);
    await this.#withApi(clearNodeRotationRequest);
    const isRecorded = await rotationStore.finish(state);
    return isRecorded ? finishedResult(rotation) : { kind: "inProgress", rotation };
  }

  #recordConfirmation(phase: Phase, decision: NextAction): void {
    if (this.#confirmedAtMs !== undefined) return;
    this.#confirmedAtMs = this.#options.clock.monotonicMs();
    this.#options.report({ kind: "confirmed", phase });
    if (decision.kind === "waitForGracePeriod" && this.#graceMs() > 0) this.#options.report({ kind: "grace", phase, ms: this.#graceMs() });
  }

  /** Returns whether the current phase has been confirmed for at least this long. */
  #isConfirmedFor(ms: number): boolean {
    return this.#confirmedAtMs !== undefined && this.#options.clock.monotonicMs() - this.#confirmedAtMs >= ms;
  }

  #graceMs(): number {
    if (this.#options.graceMs !== undefined) return this.#options.graceMs;
    if (this.#nodeStatus?.hasRealNodes) return LIMITS.PODS_GRACE_MS;
    return (this.#nodeStatus?.count ?? 0) > 0 ? LIMITS.SIMULATED_NODES_GRACE_MS : 0;
  }

  async #withStore<T>(work: (store: StoreSession) => Promise<T>): Promise<T> {
    const etcd = new RemoteEtcd(this.#options.buildClientOptions(this.#endpoints));
    try {
      const rotationStore = new RotationStore(etcd, () => requestContext(this.#options.clock));
      const state = await rotationStore.read();
      const { members } = await etcd.memberList(requestContext(this.#options.clock), { linearizable: true });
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
}
