import type { Container, Pod } from "../../../kube/api/index.ts";
import { containersOf } from "../config/index.ts";
import type { ContainerRun, ProbeResults } from "../plan/index.ts";
import { Prober } from "../probes/index.ts";
import { ProbeMetrics } from "../telemetry/index.ts";
import { type NodeContext, tell } from "./context.ts";

interface Situation {
  readonly starting: string | undefined;
  readonly stopping: ReadonlyMap<string, number>;
  readonly ip: string;
}

/** One prober for each container of a pod that runs and has probes. */
export class PodProbers {
  readonly #context: NodeContext;
  readonly #changed: () => void;
  readonly #probers = new Map<string, Prober>();
  /** Of the pod. A node that starts may find a container before its address. */
  #ip = "";
  readonly metrics: ProbeMetrics;
  constructor(context: NodeContext, pod: Pod, changed: () => void) {
    this.metrics = new ProbeMetrics(pod);
    this.#context = context;
    this.#changed = changed;
  }
  results(): ReadonlyMap<string, ProbeResults> {
    return new Map([...this.#probers].map(([id, prober]) => [id, prober.results]));
  }
  /** Starts probing started containers, and stops probing exited ones. A container that is being stopped may still become unready. */
  follow(pod: Pod, runs: ReadonlyMap<string, readonly ContainerRun[]>, { starting, stopping, ip }: Situation): void {
    this.#ip = ip;
    const probed = containersOf(pod).filter((c) => c.startupProbe ?? c.readinessProbe ?? c.livenessProbe);
    const running = new Map<string, Container>();
    for (const container of probed) {
      const run = runs.get(container.name)?.[0];
      if (run?.state === "running" && container.name !== starting) running.set(run.id, container);
    }
    for (const [id, prober] of this.#probers) {
      if (running.has(id)) continue;
      prober.stop();
      this.#probers.delete(id);
    }
    for (const [id, container] of running) {
      if (!this.#probers.has(id)) this.#probers.set(id, this.#begin(pod, container, id));
      if (stopping.has(id) || pod.metadata.deletionTimestamp !== undefined) this.#probers.get(id)?.stop(["startup", "liveness"]);
    }
  }
  stop(): void {
    for (const prober of this.#probers.values()) prober.stop();
  }

  #begin(pod: Pod, container: Container, id: string): Prober {
    const { cri, clock, runtimeName } = this.#context;
    const statuses = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])];
    // An earlier kubelet told the API how this same container was: it stays so until a probe says otherwise.
    const told = statuses.find(({ containerID }) => containerID === `${runtimeName}://${id}`);
    const ip = (): string => this.#ip;
    return new Prober({
      target: {
        cri,
        container,
        containerId: id,
        get ip() {
          return ip();
        },
      },
      clock,
      initial: { isStarted: told?.started === true, isReady: told?.ready === true },
      changed: this.#changed,
      probed: (probe) => this.metrics.probed(container.name, probe),
      tell: (reason, message) => tell(this.#context, pod, { type: "Warning", reason, message, container: container.name }),
    });
  }
}
