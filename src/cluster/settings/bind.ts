import { isIP } from "node:net";
import type { ClusterSpec, MasterSpec } from "./spec.ts";

// `up --listen 0.0.0.0` and `up --open-store` change only where sockets are bound. The cluster's URLs stay on loopback, because
// certificates, kubeconfigs and the member list name them, and no client can connect to a wildcard address.

/** 0.0.0.0 and ::, on which a server can listen but to which no client can connect. */
const WILDCARDS = ["0.0.0.0", "::"];
export const isEverywhere = (host: string): boolean => WILDCARDS.includes(host);

/** Replaces the host of a URL. The URL of a Unix socket stays as it is. */
export function withHost(url: string, host: string): string {
  const [, scheme, port] = /^(https?):\/\/.*:(\d+)$/.exec(url) ?? [];
  return scheme === undefined ? url : `${scheme}://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}

/** 0.0.0.0 does not include IPv6 addresses. */
const includesHostOf = (bindHost: string, url: string): boolean => bindHost === "::" || (bindHost === "0.0.0.0" && !url.includes("["));

/** Returns the URL that is bound for the shared API address, or for a master's own. */
export const toApiBindUrl = ({ apiBindHost }: Pick<ClusterSpec, "apiBindHost">, url: string): string =>
  apiBindHost !== undefined && includesHostOf(apiBindHost, url) ? withHost(url, apiBindHost) : url;

/** A wildcard includes loopback. Any other address is bound in addition, because local commands connect over loopback. */
export function toClientBindUrls({ storeBindHost }: Pick<ClusterSpec, "storeBindHost">, { clientUrls }: MasterSpec): readonly string[] {
  if (storeBindHost === undefined) return clientUrls;
  const kept = clientUrls.filter((url) => !includesHostOf(storeBindHost, url));
  // A configuration file may already name a wildcard, beside which the same port cannot be bound again.
  const isCovered = (url: string): boolean =>
    kept.some((own) => WILDCARDS.some((all) => own === withHost(url, all) && includesHostOf(all, url)));
  const added = clientUrls.map((url) => withHost(url, storeBindHost)).filter((url) => !isCovered(url));
  return [...new Set([...kept, ...added])];
}

/** Returns the URL that is bound for a further client port, of which there is only one listener. */
export const toStoreBindUrl = ({ storeBindHost: host }: Pick<ClusterSpec, "storeBindHost">, url: string): string =>
  host !== undefined && (!isEverywhere(host) || includesHostOf(host, url)) ? withHost(url, host) : url;

/** Returns the URL under which both this machine and a container reach an opened client port. A wildcard names no such address. */
export const toOpenStoreUrl = ({ storeBindHost: host }: Pick<ClusterSpec, "storeBindHost">, url: string): string =>
  host === undefined || isEverywhere(host) ? url : withHost(url, host);

/** The user opened these listeners for one data directory. Backups and the masters of other machines do not get them. */
export const withoutBindHosts = ({ apiBindHost: _api, storeBindHost: _store, ...spec }: ClusterSpec): ClusterSpec => spec;

/** Returns the cluster with the URLs that its processes bind, in order to test whether their ports are free. */
export const withBindUrls = (spec: ClusterSpec): ClusterSpec => ({
  ...spec,
  ...(spec.front !== undefined && { front: toApiBindUrl(spec, spec.front) }),
  masters: spec.masters.map((master) => ({
    ...master,
    clientUrls: toClientBindUrls(spec, master),
    ...(master.apiUrl !== undefined && { apiUrl: toApiBindUrl(spec, master.apiUrl) }),
  })),
});
