import { join } from "node:path";
import { clustersFolder, detectClusterKind, getClusterNameOfDirectory } from "../cluster/directory/index.js";
import { type ClusterKind, readFlagOrEnv, shellQuote } from "../cluster/settings/index.js";
import { dataDirOf } from "./resolve.js";
import { hasOtherName } from "./which-cluster.js";

export { shellQuote };

/** Verbs that act on a data directory. */
const COMMAND =
  /\btrimast (?:up|master|start|restart|rejoin|resize \w+|down|reset|kill|pause|resume|partition|cut|slow|disk|clock|heal|clients|fault(?= --user)|status|wait|top|logs|doctor|why|kubectl|node add|image \w+|kv lease [\w-]+|kv (?!lease)\w+|snapshot save|config print|verify(?! --endpoints)|finish-upgrade|serve|recover|uninstall|remove|token (?:ls|rm)|rotate \w+)(?![\w-])/g;
/** Where a command in a hint ends and the next words begin. */
const END = /[,;·)]| {2,}| or /;

/** What npm says of a package's program that it runs, and of the checkout's `npm start`: no shell finds `trimast` by itself there. */
const NPM_SCRIPTS = /^['"]?trimast\b|^node dist\/trimast\.js\b/;
/** Commands in a hint as the user can type them. */
export function addNpxIfNeeded(hint: string, env = process.env): string {
  const isByNpm = NPM_SCRIPTS.test(env["npm_lifecycle_script"] ?? "");
  return isByNpm ? hint.replace(/(?<!npx )\btrimast (?=[a-z](?!\d))/g, "npx trimast ") : hint;
}

/** Hints are written for the usual directory. For a cluster elsewhere each command in them names it: pasted as they are, they would act on
 *  another cluster. */
export const addDataDirToHint = (hint: string, dataDir: string | undefined, env = process.env): string =>
  addNpxIfNeeded(withDirectory(hint, dataDir, env), env);
function withDirectory(hint: string, dataDir: string | undefined, env: NodeJS.ProcessEnv): string {
  if (dataDir === undefined || dataDir === usualDirectory(env)) return hint;
  const name = getClusterNameOfDirectory(dataDir);
  return hint.replace(COMMAND, (command, at: number) => {
    const rest = hint.slice(at + command.length).split(END)[0] ?? "";
    if (/--(data-dir|help)\b/.test(rest)) return command;
    const isNamed = name !== undefined && !hasOtherName(command.replace("trimast ", ""));
    if (isNamed && /--name\b/.test(rest)) return command;
    return isNamed ? `${command} --name ${name}` : `${command} --data-dir ${shellQuote(dataDir)}`;
  });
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
