import { networkInterfaces } from "node:os";
import { type ClusterSpec, isEverywhere, isLoopback, type Resolved, withHost } from "../../cluster/settings/index.ts";
import { OperationError } from "../base/index.ts";

export interface ListenSettings {
  /** An IP address of this machine at which other machines can reach the Kubernetes API, or a wildcard address. */
  readonly listen: Pick<Resolved<string>, "value" | "from"> | undefined;
  /** The store's client ports also listen at this IP address, which may be a wildcard. */
  readonly openStore?: string | undefined;
}

/**
 * Applies `--listen`. One address moves the load balancer there, while the masters stay on loopback. A wildcard address opens the load
 * balancer and each master's API. Returns `spec` itself if the flag is not set or the cluster has no API.
 */
export function withListenAddress(spec: ClusterSpec, { listen }: ListenSettings): ClusterSpec {
  if (listen === undefined || spec.front === undefined) return spec;
  throwIfNotLocal(listen.value, listen.from, "--listen");
  const { apiBindHost: _earlier, ...others } = spec;
  const front = `https://host:${new URL(spec.front).port || "443"}`;
  if (!isEverywhere(listen.value)) return { ...others, front: withHost(front, listen.value) };
  return { ...others, front: withHost(front, "127.0.0.1"), apiBindHost: listen.value };
}

/** Applies `--open-store`. Loopback is served anyway. */
export function withOpenStore(spec: ClusterSpec, { openStore }: ListenSettings): ClusterSpec {
  if (openStore === undefined || openStore === "127.0.0.1") return spec;
  throwIfNotLocal(openStore, "--open-store", "--open-store");
  const withoutPort = spec.masters.find(({ clientUrls }) => !clientUrls.some((url) => url.startsWith("http")));
  if (withoutPort !== undefined)
    throw new OperationError("wrongValue", `--open-store cannot open ${withoutPort.name}, which serves clients only at a Unix socket`, {
      fix: "give it a client address with a port in the cluster file, or leave the flag out",
    });
  return { ...spec, storeBindHost: openStore };
}

export function listenWarnings({ front, storeBindHost }: ClusterSpec, { listen }: ListenSettings): readonly string[] {
  if (listen === undefined || front !== undefined) return [];
  const advice = storeBindHost === undefined ? "   fix: to open the store's client ports, use --open-store ADDRESS" : "";
  return [`${listen.from} has no effect, because the masters do not have the role apiserver${advice}`];
}

function throwIfNotLocal(address: string, source: string, flag: string): void {
  if (address === "0.0.0.0") return;
  const addresses = Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map((each) => each.address));
  if (addresses.includes(address) || (address === "::" && addresses.includes("::1"))) return;
  const routable = addresses.filter((each) => !isLoopback(each) && !each.startsWith("fe80:"));
  throw new OperationError(
    "wrongValue",
    `${source} ${address}: must be an address of this machine: ${[...routable, "0.0.0.0"].join(", ")}`,
    {
      fix: `use ${flag} ${routable[0] ?? "127.0.0.1"}; for the address of a bridge, first start a container on it`,
    },
  );
}
