import { connect, createServer, type Server } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { endpointOf, isSecure, type TlsSide } from "../../lib/host/index.ts";
import type { ClusterSpec, MasterSpec } from "../settings/index.ts";
import { isLoopback, withBindUrls } from "../settings/index.ts";
import { reservePortBlock } from "./port-blocks.ts";

export interface PortTaken {
  readonly url: string;
  readonly port: number;
  readonly member: string;
  readonly use: "client" | "peer" | "API" | "shared API";
  readonly code: string;
}

/** macOS and Windows let a program listen on one address beside another that listens on all: the first would lose its local clients. */
async function listen(host: string, port: number, platform: string = process.platform): Promise<Server | string> {
  if (platform !== "linux" && port !== 0 && isLoopback(host) && (await answers(host, port))) return "EADDRINUSE";
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host, port, exclusive: true }, () => resolve(server));
  });
}
const answers = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (isThere: boolean): void => {
      socket.destroy();
      resolve(isThere);
    };
    socket.once("connect", () => end(true)).once("error", () => end(false));
  });
const close = (server: Server): Promise<void> => new Promise((resolve) => server.close(() => resolve()));

/** Addresses of `masters` that cannot be listened on, tried all at once. */
export async function findPortsInUse(masters: readonly MasterSpec[]): Promise<readonly PortTaken[]> {
  const all = masters.flatMap((m) => [
    ...m.clientUrls.map((url) => ({ url, member: m.name, use: "client" as const })),
    ...m.peerUrls.map((url) => ({ url, member: m.name, use: "peer" as const })),
    ...(m.apiUrl === undefined ? [] : [{ url: m.apiUrl, member: m.name, use: "API" as const }]),
  ]);
  const wanted = all.flatMap((w) => {
    const endpoint = endpointOf(w.url);
    return endpoint.kind === "tcp" ? [{ ...w, host: endpoint.host, port: endpoint.port }] : [];
  });
  const tried = await Promise.all(
    wanted.map(async ({ host, port, ...w }) => {
      const outcome = await listen(host, port);
      if (typeof outcome === "string") return { ...w, port, code: outcome };
      await close(outcome);
      return undefined;
    }),
  );
  return tried.filter((t): t is NonNullable<typeof t> => t !== undefined);
}

/** Linux gives ports from this one upwards to outgoing connections. */
const EPHEMERAL_PORT_MIN = 32_768;
const EPHEMERAL_WAIT_MS_MAX = 5_000;
const EPHEMERAL_POLL_MS = 100;

/** Some default ports lie in the ephemeral range. This waits briefly for those that are in use without a listener. */
export async function waitForEphemeralPorts(masters: readonly MasterSpec[]): Promise<void> {
  const deadlineMs = performance.now() + EPHEMERAL_WAIT_MS_MAX;
  for (const url of masters.flatMap(({ clientUrls, peerUrls, apiUrl }) => clientUrls.concat(peerUrls, apiUrl ?? []))) {
    const endpoint = endpointOf(url);
    if (endpoint.kind !== "tcp" || endpoint.port < EPHEMERAL_PORT_MIN) continue;
    while (performance.now() < deadlineMs && (await isTaken(url)) && !(await acceptsConnections(url))) await sleep(EPHEMERAL_POLL_MS);
  }
}

/** The address that all apiservers share, when another program of this machine has it. An address elsewhere is not ours to try. */
export async function findLoadBalancerPortInUse({ front }: ClusterSpec): Promise<PortTaken | undefined> {
  if (front === undefined || (await tryAddress(front)) !== "EADDRINUSE") return undefined;
  const { port } = new URL(front);
  return { url: front, port: Number(port), member: "all masters", use: "shared API", code: "EADDRINUSE" };
}

/** Returns whether anything accepts connections at this address, which may be on another machine. */
export async function acceptsConnections(url: string): Promise<boolean> {
  const at = endpointOf(url);
  return at.kind === "tcp" && answers(at.host, at.port);
}

export const isTaken = async (url: string): Promise<boolean> => (await tryAddress(url)) === "EADDRINUSE";
/** Whether it is an address of this machine: a balancer's, or a floating one that another machine has now, is not. */
export const isOwnAddress = async (url: string): Promise<boolean> => [undefined, "EADDRINUSE", "EACCES"].includes(await tryAddress(url));

/** Why it cannot be listened on; undefined: it can. */
async function tryAddress(url: string): Promise<string | undefined> {
  const at = endpointOf(url);
  if (at.kind !== "tcp") return undefined;
  const outcome = await listen(at.host, at.port);
  if (typeof outcome === "string") return outcome;
  await close(outcome);
  return undefined;
}

/** Free ports instead of those that others use, where a member can move: peers' addresses are its identity. */
export async function replaceTakenPorts(cluster: ClusterSpec): Promise<ClusterSpec> {
  const bound = withBindUrls(cluster);
  // The host of a bound URL may differ from that of the cluster's URL, so only the ports are compared.
  const taken = [...(await findPortsInUse(bound.masters)), await findLoadBalancerPortInUse(bound)].flatMap((t) =>
    t === undefined || t.use === "peer" || t.code !== "EADDRINUSE" ? [] : [t.port],
  );
  if (taken.length === 0) return cluster;
  const free = await freePorts(taken.length);
  const moved = (url: string): string => {
    const i = taken.findIndex((port) => url.endsWith(`:${port}`));
    return i < 0 ? url : url.replace(/:\d+$/, `:${free[i]}`);
  };
  const masters = cluster.masters.map((m) => ({
    ...m,
    clientUrls: m.clientUrls.map(moved),
    advertiseClientUrls: m.advertiseClientUrls.map(moved),
    ...(m.apiUrl === undefined ? {} : { apiUrl: moved(m.apiUrl) }),
  }));
  return { ...cluster, ...(cluster.front === undefined ? {} : { front: moved(cluster.front) }), masters };
}

/** Ports of this process's blocks that it has not handed out yet. */
const reservedPorts: number[] = [];
const isFree = async (port: number): Promise<boolean> => (await tryAddress(`http://127.0.0.1:${port}`)) === undefined;

/** Ports without a listener, outside the range from which the system assigns ports. No other Trimast chooses them while this process runs. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = reservedPorts.shift();
    if (port === undefined) reservedPorts.push(...(await reservePortBlock(isFree)));
    else if (await isFree(port)) ports.push(port);
  }
  return ports;
}

/** Returns the cluster with its API, if it has one, moved to free loopback ports. */
export async function withFreeApiPorts(cluster: ClusterSpec): Promise<ClusterSpec> {
  if (cluster.masters.every((m) => m.apiUrl === undefined)) return cluster;
  const [front, ...own] = await freePorts(cluster.masters.length + 1);
  const masters = cluster.masters.map((m, i) => ({ ...m, apiUrl: `https://127.0.0.1:${own[i]}` }));
  return { ...cluster, front: `https://127.0.0.1:${front}`, masters };
}
/** The same cluster with stores alone. */
export function withoutApi({ front: _, loops: _loops, ...cluster }: ClusterSpec): ClusterSpec {
  return { ...cluster, masters: cluster.masters.map(({ apiUrl: _url, ...m }) => m) };
}

/** The same cluster on free loopback ports. */
export async function withFreePorts(cluster: ClusterSpec): Promise<ClusterSpec> {
  const ports = await freePorts(cluster.masters.length * 2);
  const at = (before: readonly string[], port: number | undefined): readonly string[] => [
    `${before.some(isSecure) ? "https" : "http"}://127.0.0.1:${port}`,
  ];
  const masters = cluster.masters.map((m, i) => {
    const client = at(m.clientUrls, ports[2 * i]);
    const peer = at(m.peerUrls, ports[2 * i + 1]);
    return { ...m, clientUrls: client, advertiseClientUrls: client, peerUrls: peer, advertisePeerUrls: peer };
  });
  return withFreeApiPorts({ ...cluster, masters });
}

/** Addresses that are open to the network: without TLS, and those of peers also without the peers' certificates. */
export function findExposedUrls(masters: readonly MasterSpec[]): readonly string[] {
  return masters.flatMap((m) => [
    ...m.clientUrls.filter((url) => isOpen(url, true)),
    ...m.peerUrls.filter((url) => isOpen(url, demandsCertificates(m.tls?.peer))),
  ]);
}
function isOpen(url: string, guarded: boolean): boolean {
  const endpoint = endpointOf(url);
  return endpoint.kind === "tcp" && !isLoopback(endpoint.host) && !(endpoint.secure && guarded);
}
const demandsCertificates = (side: TlsSide | undefined): boolean =>
  side?.kind === "cluster" || (side?.kind === "files" && side.trustedCaFile !== undefined);

/** All ports that a cluster's masters have, whether they run or not. */
export function portsOfCluster({ masters, front }: Pick<ClusterSpec, "masters" | "front">): readonly number[] {
  const urls = masters.flatMap((m) => [
    ...[...m.clientUrls, ...(m.httpUrls ?? []), ...(m.metricsUrls ?? []), ...m.peerUrls],
    ...(m.apiUrl === undefined ? [] : [m.apiUrl]),
  ]);
  const all = front === undefined ? urls : [...urls, front];
  return all.flatMap((url) => (URL.canParse(url) ? [Number(new URL(url).port)] : [])).filter((port) => port > 0);
}
