import { existsSync } from "node:fs";
import { join } from "node:path";
import { masterDirectory } from "../../cluster/directory/index.js";
import { apiNames, ensurePki, type Pki } from "../../cluster/pki/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { refuseForeignFiles } from "./data-directory.js";

// `trimast apiserver` runs an API server alone, against a store elsewhere. These functions check its data directory and
// provide its certificates.

/** Throws if the directory has files of other programs, unless it already has a CA. */
export function validateApiDirectory(dataDir: string): void {
  if (!existsSync(join(dataDir, "pki", "ca.crt"))) refuseForeignFiles(dataDir, { masters: [] });
}

/** Returns a function that creates or renews the certificates of an API server without a master. */
export function apiCertificateSource(dataDir: string, spec: ClusterSpec | undefined, server: string): () => Pki {
  // The directory's masters use the same certificate, so a renewal must keep their names.
  const masters = spec?.masters.filter(({ name }) => existsSync(masterDirectory(dataDir, name)));
  const ips = spec === undefined ? [] : apiNames(dataDir, spec, masters);
  return () => ensurePki(dataDir, { server, ips });
}
