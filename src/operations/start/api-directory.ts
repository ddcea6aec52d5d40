import { existsSync } from "node:fs";
import { masterDirectory, ownedPath } from "../../cluster/directory/index.ts";
import { apiNames, ensurePki, type Pki } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { throwIfUnrelatedFiles } from "./data-directory.ts";

// `trimast apiserver` runs a standalone API server against an external store. These functions check its data directory
// and provide its certificates.

/** Throws if the directory contains unrelated files. The check is skipped if it already has a CA. */
export function validateApiDirectory(dataDir: string): void {
  if (!existsSync(ownedPath(dataDir, "pki", "ca.crt"))) throwIfUnrelatedFiles(dataDir, { masters: [] });
}

/** Returns a function that creates or renews the certificates of a standalone API server. `server` is its URL. */
export function apiCertificateSource(dataDir: string, spec: ClusterSpec | undefined, server: string): () => Pki {
  // The data directory may belong to a cluster whose masters (control-plane processes) also run on this machine. They use the same
  // serving certificate, so a renewal must keep their host names and IP addresses as SANs.
  const masters = spec?.masters.filter(({ name }) => existsSync(masterDirectory(dataDir, name)));
  const sans = spec === undefined ? [] : apiNames(dataDir, spec, masters);
  return () => ensurePki(dataDir, { server, ips: sans });
}
