import { type FieldError, invalid, invalidObject, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import type { Reservation, RowHooks, Writer } from "../registry/index.ts";
import type { Claims, Owner } from "./claims.ts";
import { clusterIps, families, initFamilies, isExternalName, isHeadless } from "./families.ts";
import { dryRunIp, dryRunPort, outside, type ServiceRange } from "./ranges.ts";

const KIND = { group: "", kind: "Service" } as const;
const specOf = (object: KubeObject): JsonObject => {
  if (object["spec"] === undefined) object["spec"] = {};
  return object["spec"] as JsonObject;
};
const portsOf = (spec: JsonObject): JsonObject[] => (Array.isArray(spec["ports"]) ? (spec["ports"] as JsonObject[]) : []);
const refuse = (object: KubeObject, errors: readonly FieldError[]): void => {
  if (errors.length > 0) throw invalidObject(KIND, object.metadata.name ?? "", errors);
};

/** The allocations of a write. They are released when it fails; when it succeeds, those that it no longer needs are. */
class Taken implements Reservation {
  readonly #claims: Claims;
  readonly ips: string[] = [];
  readonly ports: number[] = [];
  /** Ports that a dry run would take: nothing to give back. */
  readonly proposed: number[] = [];
  freeIps: readonly string[] = [];
  freePorts: readonly number[] = [];
  constructor(claims: Claims) {
    this.#claims = claims;
  }
  async commit(): Promise<void> {
    await this.#release(this.freeIps, this.freePorts);
  }
  async revert(): Promise<void> {
    await this.#release(this.ips, this.ports);
  }
  async #release(ips: readonly string[], ports: readonly number[]): Promise<void> {
    await Promise.all([...ips.map((ip) => this.#claims.releaseIp(ip)), ...ports.map((port) => this.#claims.releasePort(port))]);
  }
}

/**
 * Allocates cluster IPs and node ports of services before the object is validated, and releases them if it is not written or is deleted.
 */
export function serviceHooks(claims: Claims, ranges: () => Promise<readonly ServiceRange[]>): RowHooks {
  const guarded = async (taken: Taken, work: () => Promise<void>): Promise<Reservation> => {
    try {
      await work();
      return taken;
    } catch (error) {
      await taken.revert();
      throw error;
    }
  };
  return {
    beginCreate: (object, writer) => {
      const taken = new Taken(claims);
      return guarded(taken, async () => allocate({ claims, taken, object, writer, ranges: await ranges() }, undefined));
    },
    beginUpdate: (object, old, writer) => {
      const taken = new Taken(claims);
      keepAllocated(specOf(object), specOf(old));
      return guarded(taken, async () => {
        await allocate({ claims, taken, object, writer, ranges: await ranges() }, old);
        if (!writer.dryRun) releaseLater(taken, specOf(object), specOf(old));
      });
    },
    afterDelete: async (object) => {
      const held = heldBy(specOf(object));
      await Promise.all([...held.ips.map((ip) => claims.releaseIp(ip)), ...held.ports.map((port) => claims.releasePort(port))]);
    },
  };
}

async function allocate(from: Omit<Allocation, "spec" | "owner">, old: KubeObject | undefined): Promise<void> {
  const { object, ranges } = from;
  const spec = specOf(object);
  const owner: Owner = { name: object.metadata.name ?? "", namespace: object.metadata.namespace ?? "" };
  if (clusterIps(spec).length === 0 && spec["clusterIP"]) spec["clusterIPs"] = [spec["clusterIP"]];
  const configured = [...new Set(ranges.map(({ family }) => family))];
  refuse(object, initFamilies(spec, old && specOf(old), configured));
  const held = old ? heldBy(specOf(old)) : { ips: [], ports: [] };
  await allocateIps({ ...from, spec, owner }, held.ips);
  await allocatePorts({ ...from, spec, owner }, held.ports);
}

interface Allocation {
  readonly claims: Claims;
  readonly taken: Taken;
  readonly object: KubeObject;
  readonly spec: JsonObject;
  readonly owner: Owner;
  readonly writer: Writer;
  /** One for each address family of the cluster. */
  readonly ranges: readonly ServiceRange[];
}

/** One for each of the service's families. */
async function allocateIps(a: Allocation, held: readonly string[]): Promise<void> {
  const { spec, taken, writer, ranges } = a;
  if (isExternalName(spec) || isHeadless(spec)) return;
  for (const [i, family] of families(spec).entries()) {
    const requested = clusterIps(spec)[i];
    const ofFamily = ranges.filter((one) => one.family === family);
    // Without a range it is an address from before: a cluster may lose its second family.
    if (ofFamily.length === 0 || (requested !== undefined && held.includes(requested))) continue;
    const ip = await allocateIp(a, ofFamily, requested);
    if (!writer.dryRun) taken.ips.push(ip);
    spec["clusterIPs"] = [...clusterIps(spec).slice(0, i), ip, ...clusterIps(spec).slice(i + 1)];
    if (i === 0) spec["clusterIP"] = ip;
  }
}
async function allocateIp(
  { claims, object, spec, owner, writer }: Allocation,
  ranges: readonly ServiceRange[],
  ip: string | undefined,
): Promise<string> {
  if (ip === undefined || ip === "") return writer.dryRun ? dryRunIp(ranges[0] as ServiceRange) : claims.anyIp(owner, ranges);
  const fail = (why: string): void =>
    refuse(object, [invalid("spec.clusterIPs", spec["clusterIPs"] ?? null, `failed to allocate IP ${ip}: ${why}`)]);
  const why = outside(ip, writer.dryRun, ranges);
  if (why !== undefined) fail(why);
  if (!writer.dryRun && !(await claims.takeIp(ip, owner, writer.tally))) fail("provided IP is already allocated");
  return ip;
}

const wantsNodePorts = (spec: JsonObject): boolean => spec["type"] === "NodePort" || spec["type"] === "LoadBalancer";
const needsHealthCheck = (spec: JsonObject): boolean => spec["type"] === "LoadBalancer" && spec["externalTrafficPolicy"] === "Local";

/** Ports of the same number (TCP and UDP) share a node port. */
async function allocatePorts(a: Allocation, held: readonly number[]): Promise<void> {
  const { spec, object, taken } = a;
  const mine = new Set(held);
  const take = async (port: number, path: string): Promise<void> => {
    if (mine.has(port)) return;
    const { from, to } = a.claims.nodePorts;
    if (a.writer.dryRun) {
      taken.proposed.push(port);
    } else if (port < from || port > to) {
      refuse(object, [invalid(path, port, `provided port is not in the valid range. The range of valid ports is ${from}-${to}`)]);
    }
    if (!(await a.claims.takePort(port, a.owner, a.writer.dryRun, a.writer.tally)))
      refuse(object, [invalid(path, port, "provided port is already allocated")]);
    if (a.claims.masterPorts.includes(port))
      a.writer.warn(`${path}: a master uses port ${port}, so the nodes on its machine will not open it; choose another port`);
    if (!a.writer.dryRun) taken.ports.push(port);
    mine.add(port);
  };
  if (wantsNodePorts(spec)) await servicePorts(a, take);
  if (needsHealthCheck(spec)) {
    const wanted = Number(spec["healthCheckNodePort"] ?? 0);
    if (wanted !== 0) await take(wanted, "spec.healthCheckNodePort");
    else spec["healthCheckNodePort"] = await anyPort(a);
  }
}
async function anyPort({ claims, taken, owner, writer }: Allocation): Promise<number> {
  const port = writer.dryRun ? dryRunPort(taken.proposed) : await claims.anyPort(owner);
  (writer.dryRun ? taken.proposed : taken.ports).push(port);
  return port;
}
async function servicePorts(a: Allocation, take: (port: number, path: string) => Promise<void>): Promise<void> {
  const automatic = a.spec["type"] === "NodePort" || a.spec["allocateLoadBalancerNodePorts"] !== false;
  const byPort = new Map<number, number>();
  const ports = portsOf(a.spec);
  for (const [i, port] of ports.entries()) {
    const number = Number(port["port"]);
    const own = Number(port["nodePort"] ?? 0);
    if (own === 0 && !automatic) continue;
    const known = byPort.get(number);
    if (known !== undefined && (own === 0 || own === known)) {
      port["nodePort"] = known;
      continue;
    }
    const requested = own !== 0 ? own : Number(ports.find((p) => Number(p["port"]) === number && p["nodePort"])?.["nodePort"] ?? 0);
    if (requested !== 0) await take(requested, `spec.ports[${i}].nodePort`);
    const chosen = requested !== 0 ? requested : await anyPort(a);
    port["nodePort"] = chosen;
    if (known === undefined) byPort.set(number, chosen);
  }
}

/** A client that only sets clusterIP also means clusterIPs. */
function followAddress(spec: JsonObject, old: JsonObject): void {
  const [ips, was] = [clusterIps(spec), clusterIps(old)];
  if (spec["clusterIP"] === old["clusterIP"] || ips.join() !== was.join()) return;
  if (spec["clusterIP"]) spec["clusterIPs"] = [spec["clusterIP"]];
  else if (old["clusterIP"]) delete spec["clusterIPs"];
}

/** An update without these fields keeps the allocated values. */
function keepAllocated(spec: JsonObject, old: JsonObject): void {
  followAddress(spec, old);
  if (!isExternalName(spec) && !isExternalName(old)) {
    if (!spec["clusterIP"] && old["clusterIP"] !== undefined) spec["clusterIP"] = old["clusterIP"];
    if (clusterIps(spec).length === 0 && spec["clusterIP"] === old["clusterIP"] && clusterIps(old).length > 0)
      spec["clusterIPs"] = clusterIps(old);
  }
  if (wantsNodePorts(spec) && wantsNodePorts(old)) {
    const used = new Set(portsOf(spec).map((p) => Number(p["nodePort"] ?? 0)));
    // A port is the same by its name, whatever else of it changes: clients know its node port.
    const nameOf = (port: JsonObject): Json => port["name"] ?? "";
    for (const port of portsOf(spec)) {
      if (port["nodePort"]) continue;
      const before = portsOf(old).find((p) => nameOf(p) === nameOf(port));
      const nodePort = Number(before?.["nodePort"] ?? 0);
      if (nodePort !== 0 && !used.has(nodePort)) port["nodePort"] = nodePort;
    }
  }
  if (needsHealthCheck(spec) && needsHealthCheck(old) && !spec["healthCheckNodePort"] && old["healthCheckNodePort"] !== undefined) {
    spec["healthCheckNodePort"] = old["healthCheckNodePort"];
  }
}

export function heldBy(spec: JsonObject): { readonly ips: readonly string[]; readonly ports: readonly number[] } {
  const ips = isExternalName(spec) ? [] : clusterIps(spec).filter((ip) => ip !== "None" && ip !== "");
  const ports = wantsNodePorts(spec) ? portsOf(spec).map((p) => Number(p["nodePort"] ?? 0)) : [];
  const health = needsHealthCheck(spec) ? [Number(spec["healthCheckNodePort"] ?? 0)] : [];
  return { ips, ports: [...ports, ...health].filter((p) => p !== 0) };
}
function releaseLater(taken: Taken, spec: JsonObject, old: JsonObject): void {
  const [now, was] = [heldBy(spec), heldBy(old)];
  taken.freeIps = was.ips.filter((ip) => !now.ips.includes(ip));
  taken.freePorts = was.ports.filter((port) => !now.ports.includes(port));
}
