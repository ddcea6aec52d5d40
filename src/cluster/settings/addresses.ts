import { omitUndefined } from "../../lib/base/index.js";
import { isSecure } from "../../lib/host/index.js";
import { SettingsRefused } from "./error.js";
import type { Provenance } from "./layers.js";
import { defaultClusterSpec } from "./shipped.js";
import type { ClusterSpec, MasterSpec } from "./spec.js";

// When `trimast up` restarts an existing cluster, the requested configuration may differ from the stored one. This
// module decides which addresses the masters get, and rejects changes to what identifies the Raft members.

export const formatPeerAddresses = ({ masters }: ClusterSpec): string =>
  masters.map((m) => `${m.name} ${m.advertisePeerUrls.join().replaceAll("http://", "")}`).join(", ");

/** `ports` records how the ports were chosen: "auto" (free ports), "fixed" (as configured), or undefined if that is unknown. */
export interface Addresses extends Pick<Provenance, "ports"> {
  readonly masters: readonly MasterSpec[];
}
interface RestartRequest extends Pick<Provenance, "ports"> {
  readonly stored: ClusterSpec;
  readonly requested: ClusterSpec;
  /** True if the requested spec comes from a configuration file. */
  readonly isFromFile: boolean;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly autoPorts: boolean;
}

export const hasSecurePeers = ({ masters }: ClusterSpec): boolean => masters.some((m) => m.peerUrls.some(isSecure));

/** The reason "identity" marks errors about settings that identify the Raft members. The last argument is the suggested fix. */
const peerTlsChangeError = (hadTls: boolean): SettingsRefused =>
  new SettingsRefused(
    "identity",
    `the cluster was made ${hadTls ? "with" : "without"} TLS between its masters, which know each other by their ${hadTls ? "https" : "http"} addresses`,
    "start it with the earlier file, then trimast snapshot save FILE, and trimast snapshot restore FILE --config THIS-FILE --data-dir NEW; tls.client alone can change at any start",
  );

/**
 * Returns the masters' addresses for restarting an existing cluster. Throws if names or peer addresses changed, because
 * they identify the Raft members. Automatically chosen ports take precedence over those in the configuration file.
 */
export function resolveRestartAddresses({ stored, requested, isFromFile, autoPorts, ports: recordedPortMode }: RestartRequest): Addresses {
  const matchesFile = isFromFile && formatPeerAddresses(stored) === formatPeerAddresses(requested);
  // `defaultClusterSpec(5)` is the built-in default spec for five masters. Smaller default clusters use a prefix of its
  // addresses.
  const usesDefaultPorts = formatPeerAddresses(defaultClusterSpec(5)).startsWith(formatPeerAddresses(stored));
  const inferPortMode = (): Provenance["ports"] => {
    if (matchesFile || usesDefaultPorts) return "fixed";
    return isFromFile && autoPorts ? "auto" : undefined;
  };
  const ports = recordedPortMode ?? inferPortMode();
  const mismatchError = new SettingsRefused(
    "identity",
    `the cluster was made with ${formatPeerAddresses(stored)}, not with ${formatPeerAddresses(requested)}`,
  );
  if (stored.masters.length !== requested.masters.length) throw mismatchError;
  if (!isFromFile) return { masters: stored.masters, ports };
  if (stored.store.token !== requested.store.token) throw new SettingsRefused("identity", "the cluster was made with another store.token");
  // With automatic ports, version 0.4.0 stored peer certificates even though the peer URLs stayed http. Such clusters
  // must still start.
  const hasSamePeerCertificates = ports !== "fixed" && Boolean(stored.masters[0]?.tls?.peer) === Boolean(requested.masters[0]?.tls?.peer);
  if (hasSecurePeers(stored) !== hasSecurePeers(requested) && !hasSamePeerCertificates) throw peerTlsChangeError(hasSecurePeers(stored));
  if (ports === "fixed" && !autoPorts) {
    if (!matchesFile) throw mismatchError;
    return { masters: requested.masters, ports };
  }
  const masters = stored.masters.map(({ tls: _tls, ...master }, i) => {
    const requestedMaster = requested.masters[i];
    if (requestedMaster?.name !== master.name) throw mismatchError;
    // If the new configuration enables client TLS, the stored URL must switch to https too.
    const clientUrls = master.clientUrls.map((url) =>
      url.replace(/^https?:/, requestedMaster.clientUrls.some(isSecure) ? "https:" : "http:"),
    );
    return { ...master, clientUrls, advertiseClientUrls: clientUrls, ...omitUndefined({ tls: requestedMaster.tls }) };
  });
  return { masters, ports };
}
