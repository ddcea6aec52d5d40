import { filled } from "../../lib/base/index.js";
import { isSecure } from "../../lib/host/index.js";
import { SettingsRefused } from "./error.js";
import type { Provenance } from "./layers.js";
import { shippedCluster } from "./shipped.js";
import type { ClusterSpec, MasterSpec } from "./spec.js";

// When `trimast up` restarts an existing cluster, the requested configuration may differ from the stored one. This
// module decides which addresses the masters get, and rejects changes to what identifies the Raft members.

export const peersOf = ({ masters }: ClusterSpec): string =>
  masters.map((m) => `${m.name} ${m.advertisePeerUrls.join().replaceAll("http://", "")}`).join(", ");

export interface Addresses extends Pick<Provenance, "ports"> {
  readonly masters: readonly MasterSpec[];
}
interface Restart extends Pick<Provenance, "ports"> {
  readonly stored: ClusterSpec;
  readonly wanted: ClusterSpec;
  /** True if the requested spec comes from a configuration file. */
  readonly isFile: boolean;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly wantsAuto: boolean;
}

export const hasSecurePeers = ({ masters }: ClusterSpec): boolean => masters.some((m) => m.peerUrls.some(isSecure));

const peerTlsRefusal = (hadTls: boolean): SettingsRefused =>
  new SettingsRefused(
    "identity",
    `the cluster was made ${hadTls ? "with" : "without"} TLS between its masters, which know each other by their ${hadTls ? "https" : "http"} addresses`,
    "start it with the earlier file, then trimast snapshot save FILE, and trimast snapshot restore FILE --config THIS-FILE --data-dir NEW; tls.client alone can change at any start",
  );

/**
 * Returns the masters for a later start of `up`. Their names and peer addresses are the cluster's identity, and automatic ports replace
 * those of a file.
 */
export function restartAddresses({ stored, wanted, isFile, wantsAuto, ports: recorded }: Restart): Addresses {
  const isAsInFile = isFile && peersOf(stored) === peersOf(wanted);
  const isWellKnown = peersOf(shippedCluster(5)).startsWith(peersOf(stored));
  const inferPortMode = (): Provenance["ports"] => {
    if (isAsInFile || isWellKnown) return "fixed";
    return isFile && wantsAuto ? "auto" : undefined;
  };
  const ports = recorded ?? inferPortMode();
  const refusal = new SettingsRefused("identity", `the cluster was made with ${peersOf(stored)}, not with ${peersOf(wanted)}`);
  if (stored.masters.length !== wanted.masters.length) throw refusal;
  if (!isFile) return { masters: stored.masters, ports };
  if (stored.store.token !== wanted.store.token) throw new SettingsRefused("identity", "the cluster was made with another store.token");
  // Release 0.4.0 stored the peers' certificates beside their plain addresses if the ports were automatic. Such a cluster keeps starting.
  const isAsStored = ports !== "fixed" && Boolean(stored.masters[0]?.tls?.peer) === Boolean(wanted.masters[0]?.tls?.peer);
  if (hasSecurePeers(stored) !== hasSecurePeers(wanted) && !isAsStored) throw peerTlsRefusal(hasSecurePeers(stored));
  if (ports === "fixed" && !wantsAuto) {
    if (!isAsInFile) throw refusal;
    return { masters: wanted.masters, ports };
  }
  const masters = stored.masters.map(({ tls: _tls, ...master }, i) => {
    const now = wanted.masters[i];
    if (now?.name !== master.name) throw refusal;
    // If the new configuration enables client TLS, the stored URL must switch to https too.
    const clientUrls = master.clientUrls.map((url) => url.replace(/^https?:/, now.clientUrls.some(isSecure) ? "https:" : "http:"));
    return { ...master, clientUrls, advertiseClientUrls: clientUrls, ...filled({ tls: now.tls }) };
  });
  return { masters, ports };
}
