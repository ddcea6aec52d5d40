import { isDeepStrictEqual } from "node:util";
import type { TlsSide } from "../../lib/host/index.js";
import { SettingsRefused } from "./error.js";
import type { ClusterSpec } from "./spec.js";

/** The TLS settings that restrict connections, keyed by their names in the configuration file. A falsy value means no restriction. */
type Restrictions = Readonly<Record<string, unknown>>;

/**
 * Guards one master's start in a directory that keeps its `stored` settings. The next start would use those, and so silently return to
 * an old CA or forget a revocation list. Storing the change is not safe either, because it would apply untested files to all masters.
 */
export function throwIfTlsRestrictionsDiffer(stored: ClusterSpec, running: ClusterSpec): void {
  const storedValues = restrictionsOf(stored);
  const keys = Object.entries(restrictionsOf(running))
    .filter(([key, value]) => value && !isDeepStrictEqual(value, storedValues[key]))
    .map(([key]) => key);
  if (keys.length === 0) return;
  throw new SettingsRefused(
    "file",
    `the file changes ${keys.join(", ")} for this run only, and the next start would return to the directory's stored settings`,
    "store the change first: run trimast down, then trimast up --config FILE. If trimast master created the directory, start it once without --roles",
  );
}

/** The configuration file sets TLS once for the whole cluster, so the first master stands for all. */
function restrictionsOf({ masters }: ClusterSpec): Restrictions {
  const { client, peer, minVersion, cipherSuites } = masters[0]?.tls ?? {};
  return {
    ...portRestrictions("tls.client", client),
    ...portRestrictions("tls.peer", peer),
    "tls.minVersion": minVersion === "TLSv1.3",
    "tls.cipherSuites": cipherSuites,
  };
}

function portRestrictions(section: string, side: TlsSide | undefined): Restrictions {
  if (side === undefined || side.kind === "auto") return {};
  if (side.kind === "cluster") return { [section]: "the cluster's own CA" };
  const { trustedCaFile, clientCertAuth, crlFile, allowedNames, allowedHostnames } = side;
  const values = { trustedCaFile, clientCertAuth, crlFile, allowedNames, allowedHostnames };
  const verifiesPeerAddresses = section === "tls.peer" && trustedCaFile !== undefined && !side.skipClientSanCheck;
  return {
    ...Object.fromEntries(Object.entries(values).map(([key, value]) => [`${section}.${key}`, value])),
    [`${section}.skipClientSanVerification`]: verifiesPeerAddresses,
  };
}
