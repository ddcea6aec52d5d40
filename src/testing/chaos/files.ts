import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FILE_MODE } from "../../cluster/limits/index.js";
import { adminAccess, kubeconfigText, readPki } from "../../cluster/pki/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { JOURNALS_VARIABLE } from "../../faults/journal/index.js";
import { issue } from "../../lib/pki/index.js";

// Prepares the files that `trimast run --chaos` needs in its temporary directory. A journal is the file in which a
// master records client requests.

/**
 * The command under test gets its own user name. If it shared the administrator's with the cluster's nodes, the faults that it injects
 * for itself would affect them too.
 */
const COMMAND_USER = "trimast-run";

export const journalsPath = (tempDir: string): string => join(tempDir, "journals");

/** Creates the directory for the masters' journals, and returns the environment variables that point the masters to it. */
export function prepareJournals(tempDir: string): NodeJS.ProcessEnv {
  mkdirSync(journalsPath(tempDir));
  return { [JOURNALS_VARIABLE]: journalsPath(tempDir) };
}

/** Writes the kubeconfig of the command under test, and returns the environment variables that point the command to it. */
export function writeCommandKubeconfig(spec: ClusterSpec, dataDir: string, tempDir: string, user = COMMAND_USER): NodeJS.ProcessEnv {
  const text = commandKubeconfig(dataDir, spec, user);
  const path = join(tempDir, "kubeconfig");
  // A cluster that runs only the store has no Kubernetes API, and therefore no kubeconfig.
  if (text === undefined) return {};
  writeFileSync(path, text, { mode: FILE_MODE });
  return { KUBECONFIG: path };
}

/** Returns a kubeconfig with the administrator's permissions under another user name, or undefined if the cluster has no API. */
function commandKubeconfig(dataDir: string, spec: ClusterSpec, user: string): string | undefined {
  const access = adminAccess(dataDir, spec);
  const keyPem = access && readPki(dataDir).caKey;
  if (access === undefined || keyPem === undefined) return undefined;

  const admin = issue({ certPem: access.ca, keyPem }, { commonName: user, organizations: ["system:masters"], usages: ["client"] });
  // Add a second context, so that `--context trimast` works regardless of the name of the cluster.
  return kubeconfigText({ ...access, admin }, { alsoNamed: ["trimast"] });
}
