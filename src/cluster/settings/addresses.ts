import { omitUndefined } from "../../lib/base/index.ts";
import { isSecure } from "../../lib/host/index.ts";
import { SettingsRefused } from "./error.ts";
import type { PortMode } from "./layers.ts";
import { defaultClusterSpec, isMastersCount } from "./shipped.ts";
import type { ClusterSpec, MasterSpec } from "./spec.ts";

// When `trimast up` restarts an existing cluster, the requested configuration may differ from the stored one. This module decides which
// addresses the masters (control-plane processes) get. Each master runs a Raft member, which is identified by its name and peer URLs,
// so a change to either is rejected.
//
// The outcome depends on the cluster's port mode. With "fixed" ports, the addresses come from the configuration file. With "auto" ports,
// Trimast picked free ones when it created the cluster, so the stored addresses take precedence over those in the file.

interface RestartRequest {
  /** The configuration with which the cluster last ran. */
  readonly stored: ClusterSpec;
  /** Older versions did not store the port mode. */
  readonly storedPortMode: PortMode | undefined;
  readonly requested: ClusterSpec;
  /** True if the requested spec comes from a configuration file. */
  readonly isFromFile: boolean;
  /** True if `--ports auto` was passed for this restart. */
  readonly wantsAutoPorts: boolean;
}

export interface ResolvedAddresses {
  readonly masters: readonly MasterSpec[];
  /** It is undefined if it was not stored and cannot be inferred. */
  readonly portMode: PortMode | undefined;
}

/** Returns the masters' names and peer addresses, such as "m1 127.0.0.1:12380, m2 127.0.0.1:22380". */
export const formatPeerAddresses = ({ masters }: ClusterSpec): string =>
  masters.map((m) => `${m.name} ${m.advertisePeerUrls.join().replaceAll("http://", "")}`).join(", ");

const hasSamePeers = ({ stored, requested }: RestartRequest): boolean => formatPeerAddresses(stored) === formatPeerAddresses(requested);

export const hasSecurePeers = ({ masters }: ClusterSpec): boolean => masters.some((m) => m.peerUrls.some(isSecure));

/** Throws SettingsRefused if the requested configuration would change the identity of a Raft member. */
export function resolveRestartAddresses(request: RestartRequest): ResolvedAddresses {
  const { stored, requested, isFromFile, wantsAutoPorts } = request;
  const portMode = request.storedPortMode ?? inferPortMode(request);
  if (stored.masters.length !== requested.masters.length) throw mastersCountError(request);
  // Without a configuration file, no particular addresses were requested.
  if (!isFromFile) return { masters: stored.masters, portMode };

  // Member IDs are derived from `store.token`, which corresponds to etcd's --initial-cluster-token.
  if (stored.store.token !== requested.store.token)
    throw new SettingsRefused("identity", "the cluster was created with a different store.token");
  throwIfPeerTlsChanged(request, portMode);

  if (portMode === "fixed" && !wantsAutoPorts) {
    if (!hasSamePeers(request)) throw mastersMismatchError(request);
    return { masters: requested.masters, portMode };
  }

  // The ports are automatic, or the port mode is unknown. Keep the stored addresses, and require only the names to match.
  const masters = stored.masters.map((storedMaster, i) => {
    const requestedMaster = requested.masters[i];
    if (requestedMaster?.name !== storedMaster.name) throw mastersMismatchError(request);
    return withRequestedTls(storedMaster, requestedMaster);
  });
  return { masters, portMode };
}

function inferPortMode(request: RestartRequest): PortMode | undefined {
  if (usesDefaultPorts(request.stored)) return "fixed";
  if (!request.isFromFile) return undefined;
  if (hasSamePeers(request)) return "fixed";
  return request.wantsAutoPorts ? "auto" : undefined;
}

/** A default cluster of any size uses the first addresses of the largest one, which has five masters. */
const usesDefaultPorts = (spec: ClusterSpec): boolean => formatPeerAddresses(defaultClusterSpec(5)).startsWith(formatPeerAddresses(spec));

function throwIfPeerTlsChanged({ stored, requested }: RestartRequest, portMode: PortMode | undefined): void {
  if (hasSecurePeers(stored) === hasSecurePeers(requested)) return;

  // With automatic ports, version 0.4.0 stored http peer URLs even if peer TLS was configured. Such a cluster must still start with its
  // unchanged configuration file.
  const isSettingUnchanged = Boolean(stored.masters[0]?.tls?.peer) === Boolean(requested.masters[0]?.tls?.peer);
  if (portMode !== "fixed" && isSettingUnchanged) return;

  throw peerTlsChangeError(hasSecurePeers(stored));
}

/** Guards a start that leaves the stored peer URLs as they are. The next start would use them, and so silently return to plain text. */
export function throwIfPeerTlsAdded(stored: ClusterSpec, next: ClusterSpec): void {
  if (hasSecurePeers(next) && !hasSecurePeers(stored)) throw peerTlsChangeError(false);
}

/** Keeps a master's stored hosts and ports, but applies the requested TLS settings, which may change the scheme of its client URLs. */
function withRequestedTls({ tls: _tls, tlsTemplate: _template, ...stored }: MasterSpec, requested: MasterSpec): MasterSpec {
  const scheme = requested.clientUrls.some(isSecure) ? "https:" : "http:";
  const clientUrls = stored.clientUrls.map((url) => url.replace(/^https?:/, scheme));
  return {
    ...stored,
    clientUrls,
    advertiseClientUrls: clientUrls,
    ...omitUndefined({ tls: requested.tls, tlsTemplate: requested.tlsTemplate }),
  };
}

const mastersMismatchError = ({ stored, requested }: RestartRequest): SettingsRefused =>
  new SettingsRefused(
    "identity",
    `the cluster was created with ${formatPeerAddresses(stored)}, not with ${formatPeerAddresses(requested)}`,
  );

function mastersCountError(request: RestartRequest): SettingsRefused {
  const count = request.requested.masters.length;
  if (!isMastersCount(count)) return mastersMismatchError(request);
  return new SettingsRefused(
    "identity",
    `the cluster has the masters ${formatPeerAddresses(request.stored)}, but the settings specify ${count}`,
    `trimast up without --config and --masters starts the cluster as it is, and trimast resize ${count} then changes it and keeps its data. A file must list the masters that the cluster has`,
  );
}

const peerTlsChangeError = (hadTls: boolean): SettingsRefused =>
  new SettingsRefused(
    "identity",
    `the cluster was created ${hadTls ? "with" : "without"} TLS between its masters. This cannot be changed, because the masters are identified by their ${hadTls ? "https" : "http"} peer URLs`,
    "start the cluster with its previous configuration and run trimast snapshot save FILE, then run trimast snapshot restore FILE --config NEW-CONFIG --data-dir NEW-DIR. Only tls.client can be changed without a restore",
  );

/** Clients take host:port for plain text; any other scheme must be named. */
export const stripHttpScheme = (url: string): string => url.replace(/^http:\/\//, "");
