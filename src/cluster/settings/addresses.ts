import { omitUndefined } from "../../lib/base/index.js";
import { isSecure } from "../../lib/host/index.js";
import { SettingsRefused } from "./error.js";
import type { Provenance } from "./layers.js";
import { defaultClusterSpec } from "./shipped.js";
import type { ClusterSpec, MasterSpec } from "./spec.js";

// When `trimast up` restarts an existing cluster, the requested configuration may differ from the stored one. This module decides which
// addresses the masters (control-plane processes) get. Each master runs a Raft member, which is identified by its name and peer URLs,
// so a change to either is rejected. The error is a `SettingsRefused` with the reason "identity", which means that the requested
// configuration describes different members than the stored one.

/**
 * Says how the masters' ports were chosen when the cluster was created: "auto" if Trimast picked free ports, and "fixed" if it used
 * the configured or default ports. It is undefined if that is unknown. The mode is saved in the field `ports` of `Provenance`, the
 * record of where the cluster's settings came from.
 */
type PortMode = Provenance["ports"];

/** Returns the masters' names and peer addresses, such as "m1 127.0.0.1:12380, m2 127.0.0.1:22380". */
export const formatPeerAddresses = ({ masters }: ClusterSpec): string =>
  masters.map((m) => `${m.name} ${m.advertisePeerUrls.join().replaceAll("http://", "")}`).join(", ");

/** The masters with their addresses, and the `PortMode` (in `ports`) to store for the next restart. */
export interface ResolvedAddresses extends Pick<Provenance, "ports"> {
  readonly masters: readonly MasterSpec[];
}
interface RestartRequest {
  /** The port mode that was stored with the cluster, if any. */
  readonly ports?: PortMode;
  /** The configuration with which the cluster last ran. */
  readonly stored: ClusterSpec;
  /** The configuration that was requested for this restart. */
  readonly requested: ClusterSpec;
  /** True if the requested spec comes from a configuration file. */
  readonly isFromFile: boolean;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly autoPorts: boolean;
}

export const hasSecurePeers = ({ masters }: ClusterSpec): boolean => masters.some((m) => m.peerUrls.some(isSecure));

/** Builds the error for an attempt to turn peer TLS on or off, which would change the scheme of the peer URLs. */
const peerTlsChangeError = (hadTls: boolean): SettingsRefused =>
  new SettingsRefused(
    "identity",
    `the cluster was created ${hadTls ? "with" : "without"} TLS between its masters. This cannot be changed, because the masters are identified by their ${hadTls ? "https" : "http"} peer URLs`,
    "start the cluster with its previous configuration and run trimast snapshot save FILE, then run trimast snapshot restore FILE --config NEW-CONFIG --data-dir NEW-DIR. Only tls.client can be changed without a restore",
  );

/**
 * Returns the masters' addresses for restarting an existing cluster. Throws if names or peer addresses changed, because
 * they identify the Raft members. Automatically chosen ports take precedence over those in the configuration file.
 */
export function resolveRestartAddresses({
  stored,
  requested,
  isFromFile,
  autoPorts,
  ports: recordedPortMode,
}: RestartRequest): ResolvedAddresses {
  const peersMatchFile = isFromFile && formatPeerAddresses(stored) === formatPeerAddresses(requested);
  // `defaultClusterSpec(5)` is the built-in default spec for five masters. Smaller default clusters use a prefix of its
  // addresses.
  const usesDefaultPorts = formatPeerAddresses(defaultClusterSpec(5)).startsWith(formatPeerAddresses(stored));
  // If no port mode was stored, infer it from whether the stored addresses are the configured or default ones.
  const inferPortMode = (): PortMode => {
    if (peersMatchFile || usesDefaultPorts) return "fixed";
    return isFromFile && autoPorts ? "auto" : undefined;
  };
  const portMode = recordedPortMode ?? inferPortMode();
  const mismatchError = new SettingsRefused(
    "identity",
    `the cluster was created with ${formatPeerAddresses(stored)}, not with ${formatPeerAddresses(requested)}`,
  );
  if (stored.masters.length !== requested.masters.length) throw mismatchError;
  // Without a configuration file, no particular addresses were requested.
  if (!isFromFile) return { masters: stored.masters, ports: portMode };
  // Member IDs are derived from `store.token`, which corresponds to etcd's --initial-cluster-token.
  if (stored.store.token !== requested.store.token)
    throw new SettingsRefused("identity", "the cluster was created with a different store.token");
  // If ports were automatic, version 0.4.0 stored http peer URLs even though peer TLS was configured. Such a cluster must still start
  // with its unchanged configuration file, although that file yields https URLs.
  const isPeerTlsSettingUnchanged = Boolean(stored.masters[0]?.tls?.peer) === Boolean(requested.masters[0]?.tls?.peer);
  const mayDifferInScheme = portMode !== "fixed" && isPeerTlsSettingUnchanged;
  if (hasSecurePeers(stored) !== hasSecurePeers(requested) && !mayDifferInScheme) throw peerTlsChangeError(hasSecurePeers(stored));
  // With fixed ports, the configuration file determines the addresses, and its peer addresses must equal the stored ones.
  if (portMode === "fixed" && !autoPorts) {
    if (!peersMatchFile) throw mismatchError;
    return { masters: requested.masters, ports: portMode };
  }
  // Otherwise, keep the stored addresses, and take only the TLS settings from the file.
  const masters = stored.masters.map(({ tls: _tls, ...master }, i) => {
    const requestedMaster = requested.masters[i];
    if (requestedMaster?.name !== master.name) throw mismatchError;
    // If the new configuration enables client TLS, the stored URL must switch to https too.
    const clientUrls = master.clientUrls.map((url) =>
      url.replace(/^https?:/, requestedMaster.clientUrls.some(isSecure) ? "https:" : "http:"),
    );
    return { ...master, clientUrls, advertiseClientUrls: clientUrls, ...omitUndefined({ tls: requestedMaster.tls }) };
  });
  return { masters, ports: portMode };
}
