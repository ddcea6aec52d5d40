import { join } from "node:path";
import { clustersFolder, detectClusterKind, getClusterNameOfDirectory } from "../cluster/directory/index.ts";
import { type ClusterKind, nameClusterInHint, readFlagOrEnv, rewriteOwnWords, shellQuote } from "../cluster/settings/index.ts";
import { dataDirOf } from "./resolve.ts";
import { hasOtherName } from "./which-cluster.ts";

export { shellQuote };

/** What npm says of a package's program that it runs, and of the checkout's `npm start`: no shell finds `trimast` by itself there. */
const NPM_SCRIPTS = /^['"]?trimast\b|^node dist\/trimast\.js\b/;

/** Commands in a hint as the user can type them. */
export function addNpxIfNeeded(hint: string, env = process.env, dataDir?: string): string {
  if (!NPM_SCRIPTS.test(env["npm_lifecycle_script"] ?? "")) return hint;
  return rewriteOwnWords(hint, dataDir, (text) => text.replace(/(?<!npx )\btrimast (?=[a-z](?!\d))/g, "npx trimast "));
}

/** Hints are written for the usual directory. For a cluster elsewhere each command in them names it: pasted as they are, they would act on
 *  another cluster. */
export function addDataDirToHint(hint: string, dataDir: string | undefined, env = process.env): string {
  const isUsual = dataDir === undefined || dataDir === usualDirectory(env);
  if (isUsual) return addNpxIfNeeded(hint, env, dataDir);
  const name = getClusterNameOfDirectory(dataDir);
  return addNpxIfNeeded(
    nameClusterInHint(hint, dataDir, (verb) => (hasOtherName(verb) ? undefined : name)),
    env,
    dataDir,
  );
}

function usualDirectory(env: NodeJS.ProcessEnv): string | undefined {
  try {
    return dataDirOf(undefined, env);
  } catch {
    // TRIMAST_NAME is no name.
    return undefined;
  }
}

/** The directory of the cluster that a command line chooses; undefined if it names none. `etcd` names a member's directory by it, which no verb takes. */
export function typedDataDir(args: readonly string[]): string | undefined {
  if (args[0] === "etcd") return undefined;
  const cluster = args[0] === "image" ? typedValue(args, "--cluster") : undefined;
  const name = cluster ?? (hasOtherName(args.join(" ")) ? undefined : typedValue(args, "--name"));
  return typedValue(args, "--data-dir") ?? (name === undefined ? undefined : join(clustersFolder(), name));
}

/** These commands imply a kind of cluster, even if their directory holds none yet. */
const KIND_OF_COMMAND = new Map<string, ClusterKind>([
  ...(["up", "run", "master", "init", "etcd", "apiserver"] as const).map((kind) => [kind, kind] as const),
  ...["join", "serve", "recover", "uninstall"].map((command) => [command, "init"] as const),
  ["kube-apiserver", "apiserver"],
  ["try", "run"],
]);

/** The kind of cluster that a command line acts on. */
export function typedKind(args: readonly string[], env = process.env): ClusterKind {
  const started = KIND_OF_COMMAND.get(args[0] ?? "");
  if (started !== undefined) return started;
  const dataDir = typedDataDir(args);
  // Endpoints may belong to any kind of cluster.
  if (dataDir === undefined && readFlagOrEnv(typedValue(args, "--endpoints"), "endpoints", env) !== undefined) return "unknown";
  return detectClusterKind(dataDir ?? usualDirectory(env));
}

function typedValue(args: readonly string[], flag: string): string | undefined {
  const at = args.findIndex((arg) => arg === flag || arg.startsWith(`${flag}=`));
  return args[at]?.includes("=") ? args[at]?.slice(flag.length + 1) : at < 0 ? undefined : args[at + 1];
}
