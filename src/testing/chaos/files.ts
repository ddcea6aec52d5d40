import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FILE_MODE } from "../../cluster/limits/index.ts";
import { adminAccess, kubeconfigText, readPki } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { JOURNALS_VARIABLE } from "../../faults/journal/index.ts";
import { type Issued, issue } from "../../lib/pki/index.ts";

// Prepares the files that `trimast run --chaos` needs in its temporary directory. A journal is the file in which a
// master records client requests.

/**
 * The command under test gets its own user name. If it shared the administrator's with the cluster's nodes, the faults that it injects
 * for itself would affect them too.
 */
export const COMMAND_USER = "trimast-run";

export const journalsPath = (tempDir: string): string => join(tempDir, "journals");

/** Creates the directory for the masters' journals, and returns the environment variables that point the masters to it. */
export function prepareJournals(tempDir: string): NodeJS.ProcessEnv {
  mkdirSync(journalsPath(tempDir));
  return { [JOURNALS_VARIABLE]: journalsPath(tempDir) };
}

interface KubeconfigOptions {
  readonly spec: ClusterSpec;
  readonly dataDir: string;
  readonly directory: string;
  readonly user: string;
  /** If set, the kubeconfig names this port instead of the API's. */
  readonly port: number | undefined;
}
interface WrittenKubeconfig {
  readonly path: string;
  /** This is the API's own address. */
  readonly server: string;
  readonly identity: Issued;
}

/** Writes a kubeconfig with the administrator's permissions under another user name. Returns undefined if the cluster has no API. */
export function writeCommandKubeconfig({ spec, dataDir, directory, user, port }: KubeconfigOptions): WrittenKubeconfig | undefined {
  const access = adminAccess(dataDir, spec);
  const keyPem = access && readPki(dataDir).caKey;
  if (access === undefined || keyPem === undefined) return undefined;

  const identity = issue({ certPem: access.ca, keyPem }, { commonName: user, organizations: ["system:masters"], usages: ["client"] });
  const server = port === undefined ? access.server : `https://${new URL(access.server).hostname}:${port}`;
  const path = join(directory, "kubeconfig");
  // Add a second context, so that `--context trimast` works regardless of the name of the cluster.
  writeFileSync(path, kubeconfigText({ ...access, server, admin: identity }, { alsoNamed: ["trimast"] }), { mode: FILE_MODE });
  return { path, server: access.server, identity };
}
