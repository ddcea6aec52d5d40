import type {
  ApiObject,
  EventRecorder,
  Informer,
  InformerFactory,
  InformerScope,
  Resource,
  RestClient,
} from "../../../kube/client/index.ts";
import type { FeatureGate, KubernetesRelease } from "../../../kube/meta/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";

/** What a controller is given: its own identity's client (its writes carry the fence) and the shared caches. */
export interface ControllerContext {
  readonly client: RestClient;
  readonly informers: InformerFactory;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Under this controller's name as Kubernetes' events show it. */
  readonly events: EventRecorder;
  /** Under the name of a part of it that Kubernetes' events show. */
  readonly eventsAs: (component: string) => EventRecorder;
  readonly options: ControllerOptions;
  /** The cluster serves this release. The controllers start again when it changes. */
  readonly release: KubernetesRelease;
}
/** What the cluster's files and flags say. */
export interface ControllerOptions {
  /** PEM of the cluster's CA, published to every namespace. */
  readonly rootCa?: string;
  /** Calls `run` whenever `rootCa` changes. Returns a function that unsubscribes. */
  readonly onRootCa?: (run: () => void) => () => void;
  /** Signs what the token of a secret says, with the key that the API checks tokens with. */
  readonly signToken?: (claims: object) => string;
  /** A detached signature of a text by a bootstrap token. Absent: nothing is signed so. */
  readonly signContent?: (content: string, token: { readonly id: string; readonly secret: string }) => string;
  /** The cluster's authority; absent where its key is not. */
  readonly signer?: CertificateSigner;
  /**
   * This client writes the bindings of node names, which Kubernetes' role for the approver does not allow. It defaults to the approver's
   * own client.
   */
  readonly bindingClient?: RestClient;
  /** Returns the names of all masters, including those that are down. Throws if they cannot be determined. */
  readonly masters?: () => MasterNames;
  readonly nodeMonitorGraceMs?: number;
  readonly terminatedPodsMax?: number;
  /** Between two looks at a horizontal pod autoscaler. */
  readonly autoscalerSyncMs?: number;
}

export interface MasterNames {
  /** DNS names and addresses at which clients expect the API. A name may begin with `*.`. */
  readonly hosts: readonly string[];
  /** Names the masters' Nodes, which need no certificates of their own. */
  readonly nodes: readonly string[];
}

/** `request`: PEM in base64, as the API has it. */
export interface CertificateSigner {
  /** What it asks to be vouched for; undefined when it cannot be read. */
  read(request: string): (CertificateAsk & { readonly keyHash: string }) | undefined;
  /** The certificate, PEM in base64 as well. */
  sign(request: string, terms: { readonly usages: readonly string[]; readonly fromMs: number; readonly toMs: number }): string;
}
export interface CertificateAsk {
  readonly commonName: string;
  readonly organizations: readonly string[];
  readonly dnsNames: readonly string[];
  readonly ips: readonly string[];
  readonly emails: readonly string[];
  readonly uris: readonly string[];
  /** The request has further common names, or subject alternative names of other types. */
  readonly hasOtherNames?: true;
}

/** One kind of change that a controller watches, and the keys that it enqueues. */
export interface Watch {
  start(enqueue: Enqueue): () => void;
}
export interface Enqueue {
  (key: string): void;
  after(key: string, delayMs: number): void;
}

/** The object is gone, or has ended for good: nothing will be due for it. Deadlines lie up to hours ahead, and each one keeps a timer. */
export const OVER = "over";

export interface RunningController {
  readonly watches: readonly Watch[];
  /**
   * Reads the caches, plans and acts. If it throws, the key is retried with growing pauses; a returned number requests another call after
   * that many ms, and `OVER` ends an earlier such request.
   */
  reconcile(key: string): Promise<number | typeof OVER | undefined>;
  /** After all caches are filled, before the first key. */
  begin?(enqueue: Enqueue): void;
  stop?(): void;
}

/** An event that a plan wants to record. */
export interface PlannedEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

/** A row of the table of controllers. */
export interface ControllerDefinition {
  /** As Kubernetes' --controllers names it. */
  readonly name: string;
  /** The service account in kube-system that it acts as. */
  readonly account: string;
  /** The source of its events where that is not the account. */
  readonly component?: string;
  readonly workers: number;
  /** The controller does not run in a release in which this gate is off. */
  readonly gate?: FeatureGate;
  /** Lists the collections, or parts of them, whose caches must be synced before the controller starts. Every master keeps these caches. */
  readonly reads: readonly (Resource | { readonly of: Resource; readonly scope?: InformerScope; readonly gate?: FeatureGate })[];
  create(context: ControllerContext): RunningController;
}

/** Enqueues these keys whenever the cluster's CA bundle changes. */
export const watchingRootCa = ({ onRootCa }: ControllerOptions, keys: () => readonly string[]): Watch => ({
  start: (enqueue) =>
    onRootCa?.(() => {
      for (const key of keys()) enqueue(key);
    }) ?? (() => {}),
});

/** Keys from the changes of one cache. `old` is undefined for what is new; `gone` for what is deleted. */
export function watching<T extends ApiObject>(
  informer: Informer<T>,
  keys: (object: T, change: { readonly kind: "add" | "update" | "delete"; readonly old: T | undefined }) => Iterable<string> | undefined,
  options: { readonly resyncMs?: number } = {},
): Watch {
  return {
    start: (enqueue) => {
      const each = (found: Iterable<string> | undefined): void => {
        for (const key of found ?? []) enqueue(key);
      };
      return informer.addHandlers(
        {
          add: (object) => each(keys(object, { kind: "add", old: undefined })),
          update: (old, now) => each(keys(now, { kind: "update", old })),
          delete: (last) => each(keys(last, { kind: "delete", old: last })),
        },
        options.resyncMs ?? 0,
      );
    },
  };
}
