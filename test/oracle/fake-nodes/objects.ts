// The fields of nodes and pods that the fake nodes use.

export interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}
export interface ApiObject {
  readonly metadata: Metadata;
}

/** null removes a field in a strategic merge patch. */
export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string | null;
  readonly message?: string | null;
  readonly lastTransitionTime?: string;
}

export interface Node extends ApiObject {
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly capacity?: Readonly<Record<string, string>>;
    readonly allocatable?: Readonly<Record<string, string>>;
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
  };
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly restartPolicy?: string;
}
export interface ContainerStatus {
  readonly name: string;
  readonly image: string;
  readonly imageID: string;
  readonly containerID?: string;
  readonly ready: boolean;
  readonly started: boolean;
  readonly restartCount: number;
  readonly lastState: object;
  readonly state: {
    readonly waiting?: { readonly reason: string };
    readonly running?: { readonly startedAt: string };
    readonly terminated?: { readonly exitCode: number; readonly startedAt: string; readonly finishedAt: string };
  };
}
export interface PodStatus {
  readonly phase?: string;
  readonly observedGeneration?: number;
  readonly startTime?: string;
  readonly podIP?: string;
  readonly conditions?: readonly Condition[];
  readonly containerStatuses?: readonly ContainerStatus[];
  readonly initContainerStatuses?: readonly ContainerStatus[];
}
export interface Pod extends ApiObject {
  readonly spec: {
    readonly nodeName: string;
    readonly restartPolicy?: string;
    readonly hostNetwork?: boolean;
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly readinessGates?: readonly { readonly conditionType: string }[];
  };
  readonly status?: PodStatus;
}

/** The annotation `fake/NAME`, by which a scenario steers a node or pod. */
export const instruction = (object: ApiObject, name: string): string | undefined => object.metadata.annotations?.[`fake/${name}`];

export const conditionOf = (conditions: readonly Condition[] | undefined, type: string): Condition | undefined =>
  conditions?.find((condition) => condition.type === type);

/** A condition keeps its lastTransitionTime until its status changes. */
export const transitionTime = (existing: Condition | undefined, status: string, now: string): string =>
  (existing?.status === status ? existing.lastTransitionTime : undefined) ?? now;

/** The current time in Kubernetes' format. */
export const timestamp = (): string => new Date().toISOString().replace(/\.\d+Z/, "Z");

/** An address in a /16 network such as `10.128`. */
export const addressIn = (network: string, serial: number): string => `${network}.${(serial >> 8) & 255}.${serial & 255}`;
