import { HOLDER, VICTIM_ROLES } from "../../faults/chaos/index.ts";
import { COMMAND_INSTANCE, toProcessName, toReplicaName, toServiceInstance } from "../../faults/table/index.ts";
import { CliError } from "../errors.ts";

// Turns `--service` and `--replicas` into the list of processes that a chaos run starts and judges.

/** Each has ports of its own at every master and at the relay. */
const SERVICES_MAX = 16;
const SERVICE_NAME = /^[a-z][a-z0-9-]{0,31}$/;
const RESERVED_NAMES: readonly string[] = [...VICTIM_ROLES, HOLDER, "follower", "replica"];

export interface PlannedProcess {
  readonly instance: string;
  readonly service: string | undefined;
  readonly replica: number;
  readonly command: readonly string[];
}

function parseService(text: string): { readonly name: string; readonly commandLine: string } {
  const [name = "", ...rest] = text.split("=");
  const commandLine = rest.join("=");
  if (!SERVICE_NAME.test(name) || commandLine.trim() === "")
    throw new CliError("TE0002", "--service takes a name of lower-case letters, digits and hyphens, and a command", {
      fix: "--service 'worker=./worker --verbose'",
    });
  if (RESERVED_NAMES.includes(name) || /^(m|replica-)\d+$/.test(name))
    throw new CliError("TE0002", `--service ${name}: faults use that name for another victim`, { fix: "choose another name" });
  return { name, commandLine };
}

export function planServices(texts: readonly string[]): readonly PlannedProcess[] {
  if (texts.length > SERVICES_MAX) throw new CliError("TE0002", `a run has at most ${SERVICES_MAX} services, replicas included`);
  const services = texts.map(parseService);
  const planned = services.map((service): PlannedProcess => {
    const replicas = services.filter(({ name }) => name === service.name);
    const replica = replicas.indexOf(service) + 1;
    const instance = toServiceInstance(replicas.length > 1 ? `${service.name}-${replica}` : service.name);
    return { instance, service: service.name, replica, command: ["/bin/sh", "-c", service.commandLine] };
  });
  const clash = planned.find((one) =>
    planned.some((other) => other.service !== one.service && toProcessName(other.instance) === one.service),
  );
  if (clash !== undefined)
    throw new CliError("TE0002", `--service ${clash.service} is also the name of another service's replica`, {
      fix: "choose another name",
    });
  return planned;
}

/** Without `--replicas`, the command may consist of several processes, so its calls get no name of a replica. */
export const planReplicas = (command: readonly string[], count: number | undefined): readonly PlannedProcess[] =>
  Array.from({ length: count ?? 1 }, (_, i) => ({
    instance: count === undefined ? COMMAND_INSTANCE : toReplicaName(i + 1),
    service: undefined,
    replica: i + 1,
    command,
  }));

/** Lists the names by which `--faults` can aim at these processes. */
export function listVictimNames(processes: readonly PlannedProcess[]): readonly string[] {
  const named = processes.filter(({ instance }) => instance !== COMMAND_INSTANCE);
  const names = named.flatMap(({ instance, service = "replica" }) => [service, toProcessName(instance)]);
  return named.length === 0 ? [] : [...new Set([...names, HOLDER])];
}
