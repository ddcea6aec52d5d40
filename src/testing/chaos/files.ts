import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FILE_MODE } from "../../cluster/limits/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { JOURNALS_VARIABLE } from "../../faults/journal/index.js";
import { commandKubeconfig } from "./client.js";

// Prepares the files that `trimast run --chaos` needs in its temporary directory. A journal is the file in which a
// master records client requests.

export const journalsPath = (tempDir: string): string => join(tempDir, "journals");

/** Creates the directory for the masters' journals, and returns the environment variables that point the masters to it. */
export function prepareJournals(tempDir: string): NodeJS.ProcessEnv {
  mkdirSync(journalsPath(tempDir));
  return { [JOURNALS_VARIABLE]: journalsPath(tempDir) };
}

/** Writes the kubeconfig of the command under test, and returns the environment variables that point the command to it. */
export function writeCommandKubeconfig(spec: ClusterSpec, dataDir: string, tempDir: string): NodeJS.ProcessEnv {
  const [text, path] = [commandKubeconfig(dataDir, spec), join(tempDir, "kubeconfig")];
  // A cluster that runs only the store has no Kubernetes API, and therefore no kubeconfig.
  if (text === undefined) return {};
  writeFileSync(path, text, { mode: FILE_MODE });
  return { KUBECONFIG: path };
}
