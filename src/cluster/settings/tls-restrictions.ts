import { isDeepStrictEqual } from "node:util";
import type { TlsSide } from "../../lib/host/index.ts";
import { SettingsRefused } from "./error.ts";
import type { ClusterSpec } from "./spec.ts";

/** The TLS settings that restrict connections, keyed by their names in the configuration file. A falsy value means no restriction. */
type Restrictions = Readonly<Record<string, unknown>>;

const HOW_TO_STORE = { up: "run trimast down, then trimast up --config FILE", master: "start once without --roles" } as const;
type DirectoryCreator = keyof typeof HOW_TO_STORE;
const CERTIFICATE_KEYS = ["certFile", "keyFile", "clientCertFile", "clientKeyFile"] as const;

/**
 * Guards one master's start in a directory that keeps its `stored` settings. The next start would use those, and so silently return to
 * an old CA or forget a revocation list. Storing the change is not safe either, because it would apply untested files to all masters.
 */
export function throwIfTlsRestrictionsDiffer(stored: ClusterSpec, running: ClusterSpec, createdBy: DirectoryCreator): void {
  const storedValues = restrictionsOf(stored);
  const keys = Object.entries(restrictionsOf(running))
    .filter(([key, value]) => value && !isDeepStrictEqual(value, storedValues[key]))
    .map(([key]) => key);
  const runningPeer = filesOf(running, "peer");
  const verifiesPeerAddresses = runningPeer?.trustedCaFile !== undefined && !runningPeer.skipClientSanCheck;
  if (verifiesPeerAddresses && filesOf(stored, "peer")?.skipClientSanCheck) keys.push("tls.peer.skipClientSanVerification");
  if (keys.length === 0) return;
  throw new SettingsRefused(
    "file",
    `the file changes ${keys.join(", ")} for this run only, and the next start would return to the directory's stored settings`,
    `store the change first: ${HOW_TO_STORE[createdBy]}`,
  );
}

/** A master may run with its own certificate. It gets a warning, because the stored one may have been replaced after a leak. */
export function listCertificateWarnings(stored: ClusterSpec, running: ClusterSpec, createdBy: DirectoryCreator): readonly string[] {
  const keys = (["client", "peer"] as const).flatMap((side) => {
    const [storedFiles, runningFiles] = [filesOf(stored, side), filesOf(running, side)];
    const changedKeys = CERTIFICATE_KEYS.filter((key) => runningFiles?.[key] !== undefined && runningFiles[key] !== storedFiles?.[key]);
    return changedKeys.map((key) => `tls.${side}.${key}`);
  });
  return keys.length === 0
    ? []
    : [
        `the file changes ${keys.join(", ")} for this run only, and the next start returns to the stored certificate. To change it for all masters, ${HOW_TO_STORE[createdBy]}`,
      ];
}

function filesOf({ masters }: ClusterSpec, side: "client" | "peer"): Extract<TlsSide, { kind: "files" }> | undefined {
  const tls = masters[0]?.tls?.[side];
  return tls?.kind === "files" ? tls : undefined;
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
  const values = {
    trustedCaFile,
    clientCertAuth,
    crlFile,
    allowedNames: allowedNames && new Set(allowedNames),
    allowedHostnames: allowedHostnames && new Set(allowedHostnames),
  };
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [`${section}.${key}`, value]));
}
