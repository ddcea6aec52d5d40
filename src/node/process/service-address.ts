import { networkInterfaces } from "node:os";
import { type Node, RESOURCES, type Service, type ServicePort } from "../../kube/api/index.ts";
import { readKubeconfig } from "../../kube/client/index.ts";
import { isHollowNode } from "../../kube/meta/index.ts";
import { type AddressAndPort, machineNetwork } from "../../networking/network/index.ts";
import { withClient } from "./with-client.ts";

export interface ServiceAddress {
  /** Name of the service's port. */
  readonly name: string;
  readonly url: string;
}
export interface AskedService {
  readonly namespace: string;
  readonly name: string;
  /** Whether a program that is no node of the cluster listens at a port of this machine: another cluster's service may answer there. */
  isPortOfOthers(port: number): boolean;
}
const HTTPS_PORT = 443;

/**
 * Where each TCP port of a service takes connections from this machine: the first of its addresses that does, or none. Only addresses that lead to the
 * cluster are asked: others may lead to other machines in its network.
 */
export async function answeringAddresses(
  kubeconfig: string,
  { namespace, name, isPortOfOthers }: AskedService,
): Promise<readonly ServiceAddress[]> {
  return withClient(readKubeconfig(kubeconfig), "trimast", async (client) => {
    const service = await client.resource<Service>(RESOURCES.services, namespace).get(name);
    const nodes = await client.resource<Node>(RESOURCES.nodes).listAll();
    // Balancers' addresses are invented too, where all nodes are hollow.
    if (nodes.items.every(isHollowNode)) return [];
    const reachable = { nodes: nodes.items.filter((node) => !isHollowNode(node)), carried: await carriedHere(service) };
    const here = addressesWithListeners();
    const isOthers = ({ address, port }: AddressAndPort): boolean => here.has(address) && isPortOfOthers(port);
    const found = (service.spec.ports ?? [])
      .filter(({ protocol }) => protocol === "TCP")
      .map(async (port) => {
        const place = await firstThatAnswers(placesOf(service, port, reachable).filter((one) => !isOthers(one)));
        return place === undefined ? [] : [{ name: port.name ?? "", url: `${schemeOf(port)}://${place.address}:${place.port}` }];
      });
    return (await Promise.all(found)).flat();
  });
}

/** Those of this machine where a port leads to the program that listens there. Root's packet filter takes all others before. */
const addressesWithListeners = (): ReadonlySet<string> =>
  new Set([
    "127.0.0.1",
    ...(process.getuid?.() === 0 ? [] : Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address))),
  ]);

interface Reachable {
  /** Those that run pods: all others have invented addresses. */
  readonly nodes: readonly Node[];
  /** The service's own addresses that this machine's packet filter turns into pods'. */
  readonly carried: readonly string[];
}
/** An ordinary user's services are in a network of their own; and without nodes, nothing carries them. */
async function carriedHere({ spec }: Service): Promise<readonly string[]> {
  const own = [spec.clusterIP ?? "", ...(spec.externalIPs ?? [])].filter((address) => address !== "" && address !== "None");
  if (own.length === 0 || process.getuid?.() !== 0) return [];
  const rules = await machineNetwork()
    .run(["nft", "list", "ruleset"], { outputBytesMax: RULES_BYTES_MAX })
    .then(({ stdout }) => new Set(stdout.split(NO_ADDRESS)))
    .catch(() => new Set<string>());
  return own.filter((address) => rules.has(address));
}
const RULES_BYTES_MAX = 256 * 1_048_576;
const NO_ADDRESS = /[^0-9a-f.:]+/;

/** The most public ones first. */
function placesOf({ spec, status }: Service, { port, nodePort }: ServicePort, { nodes, carried }: Reachable): readonly AddressAndPort[] {
  const tcp = (spec.ports ?? []).filter(({ protocol }) => protocol === "TCP").map((one) => one.port);
  const balancers = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, ports = [] }) => {
    // An ordinary user's machine has other ports than the service: they are in its ports' order.
    const real = tcp.length === ports.length ? ports[tcp.indexOf(port)]?.port : undefined;
    return ip === undefined ? [] : [{ address: ip, port: real ?? port }];
  });
  const ofNodes = nodes.flatMap((node) => (node.status?.addresses ?? []).filter(({ type }) => type === "InternalIP"));
  const machines = ["127.0.0.1", ...ofNodes.map(({ address }) => address).slice(0, NODES_MAX)];
  return [
    ...balancers,
    ...carried.filter((address) => address !== spec.clusterIP).map((address) => ({ address, port })),
    ...(nodePort ? machines.map((address) => ({ address, port: nodePort })) : []),
    ...carried.filter((address) => address === spec.clusterIP).map((address) => ({ address, port })),
  ];
}
const NODES_MAX = 8;
const schemeOf = ({ name = "", port, appProtocol }: ServicePort): string =>
  port === HTTPS_PORT || name === "https" || appProtocol === "https" ? "https" : "http";

/** All are asked at once, since those without a way there take long to fail. */
async function firstThatAnswers(places: readonly AddressAndPort[]): Promise<AddressAndPort | undefined> {
  const network = machineNetwork();
  const after = (ms: number, result: boolean): Promise<boolean> => new Promise((resolve) => setTimeout(() => resolve(result), ms).unref());
  const answers = async (place: AddressAndPort): Promise<boolean> => {
    const socket = await network.connect(place).catch(() => undefined);
    if (socket === undefined) return false;
    socket.on("error", () => {});
    // A relay takes the connection first, and ends it when there is no pod behind it.
    const stays = await Promise.race([
      new Promise<boolean>((resolve) => socket.once("close", () => resolve(false))),
      after(STAYS_MS, true),
    ]);
    socket.destroy();
    return stays;
  };
  const asked = places.map((place) => Promise.race([answers(place), after(ANSWER_MS_MAX, false)]));
  for (const [i, place] of places.entries()) if (await asked[i]) return place;
  return undefined;
}
const STAYS_MS = 150;
const ANSWER_MS_MAX = 2_000;
