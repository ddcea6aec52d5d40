import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  type ClusterFile,
  ClusterFileTooNew,
  clusterFilePath,
  detectClusterKind,
  pkiDirectory,
  readClusterFile,
  withoutOriginalProcesses,
} from "../../cluster/directory/index.ts";
import { advise } from "../../cluster/settings/index.ts";
import { errorMessage, type Finding, soundFinding, unknownFinding, unreadableFinding, unsoundFinding } from "./checks.ts";

// This is the part of `trimast verify` that checks a data directory's cluster.json, keys and certificates.

/** Checks that cluster.json is intact. `finding` is undefined if the directory holds no cluster. */
export function inspectClusterFile(dataDir: string): { readonly file?: ClusterFile; readonly finding?: Finding } {
  const path = clusterFilePath(dataDir);
  let text: string | undefined;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if (!["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? ""))
      return { finding: unreadableFinding("configuration", error) };
  }
  try {
    const file = readClusterFile(dataDir);
    if (file === undefined) return {};
    // `readClusterFile` rebuilds a damaged or missing file in memory, so compare its result with the text on disk.
    if (matchesStoredText(file, text, dataDir)) return { file, finding: soundFinding("configuration", `${path} is intact`) };
    // The advice for a stopped cluster says how to start it, for example "trimast up".
    const howToStart = advise("needsStart", detectClusterKind(dataDir));
    return { file, finding: unsoundFinding("configuration", `${path} is missing or damaged`, `${howToStart}; it is rewritten at startup`) };
  } catch (error) {
    if (error instanceof ClusterFileTooNew)
      return { finding: unknownFinding("configuration", error.message, "use the Trimast version that wrote it") };
    if ((error as NodeJS.ErrnoException).code !== undefined) return { finding: unreadableFinding("configuration", error) };
    return { finding: unsoundFinding("configuration", errorMessage(error), advise("clusterFileLost", detectClusterKind(dataDir))) };
  }
}

function matchesStoredText(file: ClusterFile, text: string | undefined, dataDir: string): boolean {
  // cluster.json also records the cluster's processes. If the data directory is a copy, `readClusterFile` drops those records,
  // because they belong to the original directory. Drop them here too before comparing.
  const stored = tryParse(() => withoutOriginalProcesses(JSON.parse(text ?? "") as ClusterFile, dataDir));
  return JSON.stringify(stored) === JSON.stringify(file);
}

function tryParse<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

/** These keys cannot be regenerated, because that would invalidate everything that they have signed. */
const IRREPLACEABLE_KEY_FILES = /^(ca|etcd-ca|front-proxy-ca|sa)\.key$/;
/** The advice refers to `trimast snapshot save FILE`, which saves the keys in a second file named FILE.cluster. */
const adviceForKeyFile = (name: string): string =>
  IRREPLACEABLE_KEY_FILES.test(name)
    ? "put it back from a backup: snapshot save writes the keys to FILE.cluster"
    : "it is regenerated at startup if the CA's key is here; otherwise copy it from the machine that has that key";

/** Checks that each key and certificate parses, and that each key matches its certificate. */
export function inspectKeys(dataDir: string): readonly Finding[] {
  const directory = pkiDirectory(dataDir);
  if (!existsSync(directory)) return [];
  try {
    const names = readdirSync(directory).filter((name) => /\.(key|crt)$/.test(name));
    const problems = names.flatMap((name) => {
      const problem = findPemProblem(join(directory, name));
      return problem === undefined ? [] : [unsoundFinding("keys", `${join(directory, name)} ${problem}`, adviceForKeyFile(name))];
    });
    return problems.length > 0 ? problems : [soundFinding("keys", `the ${names.length} keys and certificates in ${directory} are intact`)];
  } catch (error) {
    return [unreadableFinding("keys", error)];
  }
}

function findPemProblem(path: string): string | undefined {
  const pem = readFileSync(path, "utf8");
  if (path.endsWith(".crt")) {
    const certificate = tryParse(() => new X509Certificate(pem));
    if (certificate === undefined) return "is damaged";
    return Date.parse(certificate.validTo) < Date.now() ? `expired on ${certificate.validTo}` : undefined;
  }
  const key = tryParse(() => createPrivateKey(pem));
  if (key === undefined) return "is damaged";
  const certificateFile = path.replace(/key$/, "crt");
  const certificatePem = existsSync(certificateFile) ? readFileSync(certificateFile, "utf8") : "";
  const matchesCertificate = tryParse(() => new X509Certificate(certificatePem))?.checkPrivateKey(key) ?? true;
  return matchesCertificate ? undefined : `does not belong to ${certificateFile}`;
}
