import { readFileSync, realpathSync } from "node:fs";
import { basename, join } from "node:path";
import type { Pod } from "../../../kube/api/index.ts";
import { type CgroupDetails, cgroups, type GroupPressure } from "../../../lib/host/cgroups/index.ts";
import type { ContainerLoad, PodLoad } from "./types.ts";

/** A network interface as a pod sees it. */
export interface InterfaceTraffic {
  readonly name: string;
  readonly received: Traffic;
  readonly transmitted: Traffic;
}
interface Traffic {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly dropped: number;
}

/** What only the kernel's files tell about containers: read for the one page that shows it. */
export class KernelDetails {
  readonly #groupOf: (pod: Pod) => string;
  readonly #devices = new Map<string, string>();
  /** `groupOf`: a pod's control group; "" where the runtime places containers itself, and nothing is known. */
  constructor(groupOf: (pod: Pod) => string) {
    this.#groupOf = groupOf;
  }
  of({ pod }: PodLoad, { id }: ContainerLoad): CgroupDetails | undefined {
    const group = this.#containerGroup(pod, id);
    return group === undefined ? undefined : cgroups.details(group);
  }
  /** Of a container, of a whole pod, or of the machine; undefined where the kernel does not tell. */
  pressure(pod?: Pod, containerId = ""): GroupPressure | undefined {
    if (pod === undefined) return cgroups.pressure("");
    const group = containerId === "" ? this.#groupOf(pod) || undefined : this.#containerGroup(pod, containerId);
    return group === undefined ? undefined : cgroups.pressure(group);
  }
  /** Named after the container; runtimes add words of their own where systemd makes it: cri-containerd-ID.scope. */
  #containerGroup(pod: Pod, id: string): string | undefined {
    const group = this.#groupOf(pod);
    const name = group === "" ? undefined : cgroups.below(group).find((one) => one.includes(id));
    return name === undefined ? undefined : join(group, name);
  }
  /** Empty for a pod in the machine's network, whose traffic is not its own. */
  network({ pod, containers }: PodLoad): readonly InterfaceTraffic[] {
    const group = this.#groupOf(pod);
    if (group === "" || pod.spec.hostNetwork) return [];
    const process = containers.flatMap(({ id }) => cgroups.processes(this.#containerGroup(pod, id) ?? ""))[0];
    return process === undefined ? [] : interfacesOf(`/proc/${process}/net/dev`);
  }
  /** "/dev/sda" for "8:0". */
  deviceName(numbers: string): string {
    const existing = this.#devices.get(numbers);
    if (existing !== undefined) return existing;
    const name = nameOf(numbers);
    this.#devices.set(numbers, name);
    return name;
  }
}

function nameOf(numbers: string): string {
  try {
    return join("/dev", basename(realpathSync(join("/sys/dev/block", numbers))));
  } catch {
    return numbers;
  }
}
/** Two lines of titles, then one for each interface: a name, eight numbers of what came in, and eight of what went out. */
function interfacesOf(file: string): readonly InterfaceTraffic[] {
  const trafficOf = ([bytes = 0, packets = 0, errors = 0, dropped = 0]: readonly number[]): Traffic => ({
    bytes,
    packets,
    errors,
    dropped,
  });
  try {
    const rows = readFileSync(file, "utf8").split("\n").slice(2).filter(Boolean);
    return rows.flatMap((row) => {
      const [name = "", values = ""] = row.trim().split(":");
      const numbers = values.trim().split(/ +/).map(Number);
      return name === "lo" ? [] : [{ name, received: trafficOf(numbers), transmitted: trafficOf(numbers.slice(8)) }];
    });
  } catch {
    // The process has just ended.
    return [];
  }
}
