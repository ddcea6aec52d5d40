import type { Pod } from "../../../kube/api/index.ts";
import {
  CounterVec,
  DURATION_SECONDS,
  exponential,
  type Family,
  gauge,
  Histogram,
  HistogramVec,
  histograms,
} from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";

/** Sets of labels that one metric may have: kinds of operations are a few dozen, and volume plugins come with their drivers. */
const SERIES_MAX = 500;
/** Upper bounds. Source: the kubelet's histograms. */
const RUNTIME_SECONDS = exponential(0.005, 2.5, 14);
const POD_START_SECONDS: readonly number[] = [
  0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1_200, 1_800, 2_700, 3_600,
];
const STORAGE_SECONDS: readonly number[] = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600];

const CONTAINER_TYPES = [
  ["initContainerStatuses", "init_container"],
  ["containerStatuses", "container"],
  ["ephemeralContainerStatuses", "ephemeral_container"],
] as const;

/** Why a pod's worker had something to do. */
export type PodWork = "create" | "update" | "sync";

/** What a node counts while it works, under the names of Kubernetes' kubelet. */
export class NodeMetrics {
  readonly #clock: Clock;
  readonly #operations = new CounterVec(SERIES_MAX);
  readonly #operationErrors = new CounterVec(SERIES_MAX);
  readonly #operationSeconds = new HistogramVec(RUNTIME_SECONDS, SERIES_MAX);
  readonly #storageSeconds = new HistogramVec(STORAGE_SECONDS, SERIES_MAX);
  readonly #groupSeconds = new HistogramVec(DURATION_SECONDS, SERIES_MAX);
  readonly #workSeconds = new HistogramVec(DURATION_SECONDS, SERIES_MAX);
  readonly #startSeconds = new Histogram(POD_START_SECONDS);
  readonly #relistSeconds = new Histogram(DURATION_SECONDS);
  readonly #relistInterval = new Histogram(DURATION_SECONDS);
  readonly #evictions = new CounterVec(SERIES_MAX);
  readonly #terminations = new CounterVec(SERIES_MAX);
  #relistedMs: number | undefined;
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Asks the container runtime for something. */
  runtime<T>(operation: string, work: () => Promise<T>): Promise<T> {
    const labels = () => ({ operation_type: operation });
    this.#operations.add(operation, labels);
    return this.#timed(work, (seconds, isFine) => {
      this.#operationSeconds.observe(operation, labels, seconds);
      if (!isFine) this.#operationErrors.add(operation, labels);
    });
  }
  /** Makes a volume ready. `plugin` is asked afterwards: of a claim it is known only then. */
  mount<T>(plugin: () => string, work: () => Promise<T>): Promise<T> {
    return this.#timed(work, (seconds, isFine) => {
      const [volume, status] = [plugin(), isFine ? "success" : "fail-unknown"];
      const labels = () => ({ migrated: "false", operation_name: "volume_mount", status, volume_plugin: volume });
      this.#storageSeconds.observe(`${volume} ${status}`, labels, seconds);
    });
  }
  /** Changes the control groups of pods. */
  group<T>(operation: "create" | "update" | "destroy", work: () => Promise<T>): Promise<T> {
    return this.#timed(work, (seconds) => this.#groupSeconds.observe(operation, () => ({ operation_type: operation }), seconds));
  }
  /** Looks at one pod, and begins what it needs. */
  pod<T>(why: PodWork, work: () => Promise<T>): Promise<T> {
    return this.#timed(work, (seconds) => this.#workSeconds.observe(why, () => ({ operation_type: why }), seconds));
  }
  /** Asks the runtime for all pods. */
  relist<T>(work: () => Promise<T>): Promise<T> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#relistedMs !== undefined) this.#relistInterval.observe((nowMs - this.#relistedMs) / 1_000);
    this.#relistedMs = nowMs;
    return this.#timed(work, (seconds) => this.#relistSeconds.observe(seconds));
  }
  /** A pod runs. `ms`: since the node saw it first. */
  podStarted(ms: number): void {
    this.#startSeconds.observe(ms / 1_000);
  }
  /** Counts the containers that a new status is the first to show as terminated. */
  reported(before: Pod["status"] | undefined, now: Pod["status"]): void {
    for (const [list, type] of CONTAINER_TYPES) {
      for (const { terminated } of (now[list] ?? []).map(({ state }) => state)) {
        if (terminated === undefined || before?.[list]?.some(({ state }) => state.terminated?.containerID === terminated.containerID))
          continue;
        const labels = { container_type: type, exit_code: String(terminated.exitCode), reason: terminated.reason ?? "" };
        this.#terminations.add(Object.values(labels).join(" "), () => labels);
      }
    }
  }
  evicted(signal: string): void {
    this.#evictions.add(signal, () => ({ eviction_signal: signal }));
  }
  async #timed<T>(work: () => Promise<T>, ended: (seconds: number, isFine: boolean) => void): Promise<T> {
    const beganMs = this.#clock.monotonicMs();
    let isFine = false;
    try {
      const result = await work();
      isFine = true;
      return result;
    } finally {
      ended((this.#clock.monotonicMs() - beganMs) / 1_000, isFine);
    }
  }

  families(): readonly Family[] {
    const one = (name: string, help: string, histogram: Histogram): Family => histograms(name, help, [[{}, histogram]]);
    return [
      this.#operations.family("kubelet_runtime_operations_total", "Cumulative number of runtime operations by operation type."),
      this.#operationErrors.family(
        "kubelet_runtime_operations_errors_total",
        "Cumulative number of runtime operation errors by operation type.",
      ),
      this.#operationSeconds.family("kubelet_runtime_operations_duration_seconds", "Duration in seconds of runtime operations."),
      this.#storageSeconds.family("storage_operation_duration_seconds", "Storage operation duration"),
      this.#groupSeconds.family("kubelet_cgroup_manager_duration_seconds", "Duration in seconds for cgroup manager operations."),
      this.#workSeconds.family("kubelet_pod_worker_duration_seconds", "Duration in seconds to sync a single pod."),
      one(
        "kubelet_pod_start_duration_seconds",
        "Duration in seconds from seeing a pod for the first time to it running",
        this.#startSeconds,
      ),
      one("kubelet_pleg_relist_duration_seconds", "Duration in seconds for relisting pods in PLEG.", this.#relistSeconds),
      one("kubelet_pleg_relist_interval_seconds", "Interval in seconds between relisting in PLEG.", this.#relistInterval),
      this.#terminations.family("kubelet_terminated_containers_total", "Cumulative number of container terminations."),
      this.#evictions.family("kubelet_evictions", "Cumulative number of pod evictions by eviction signal"),
    ];
  }
}

/** What pods have of their volumes, and what they need, by plugin. */
export interface VolumeCounts {
  readonly mounted: readonly string[];
  readonly wanted: readonly string[];
}
export function volumeFamily({ mounted, wanted }: VolumeCounts): Family {
  const counts = (state: string, plugins: readonly string[]) =>
    [...new Set(plugins)].map((name) => [{ plugin_name: name, state }, plugins.filter((one) => one === name).length] as const);
  return gauge("volume_manager_total_volumes", "Number of volumes in Volume Manager", [
    ...counts("actual_state_of_world", mounted),
    ...counts("desired_state_of_world", wanted),
  ]);
}

export function certificateFamily(certificates: readonly { readonly signerName: string; readonly state: string }[]): Family {
  const samples = Map.groupBy(certificates, ({ signerName }) => signerName)
    .entries()
    .flatMap(([signerName, ofSigner]) =>
      Map.groupBy(ofSigner, ({ state }) => state)
        .entries()
        .map(([state, { length }]) => [{ signer_name: signerName, state }, length] as const),
    );
  return gauge("kubelet_podcertificate_states", "Number of podCertificate sources, by signer and state.", [...samples]);
}
