import { join } from "node:path";
import { clustersFolder, detectClusterKind, getClusterNameOfDirectory } from "../cluster/directory/index.js";
import { type ClusterKind, readFlagOrEnv, shellQuote } from "../cluster/settings/index.js";
import { dataDirOf } from "./resolve.js";
import { hasOtherName } from "./which-cluster.js";

export { shellQuote };

/** Verbs that act on a data directory. */
const COMMAND =
  /\btrimast (?:up|master|start|restart|rejoin|resize \w+|down|reset|kill|pause|resume|partition|cut|slow|disk|clock|heal|clients|fault(?= --user)|status|wait|top|logs|doctor|why|kubectl|etcdctl|node add|image \w+|kv lease [\w-]+|kv (?!lease)\w+|snapshot save|config print|verify(?! --endpoints)|finish-upgrade|serve|recover|uninstall|remove|token (?:ls|rm)|rotate \w+)(?![\w-])/g;
/** Where a command in a hint ends and the next words begin. */
const END = /[,;·)]| {2,}| or /;

/** What npm says of a package's program that it runs, and of the checkout's `npm start`: no shell finds `trimast` by itself there. */
const NPM_SCRIPTS = /^['"]?trimast\b|^node dist\/trimast\.js\b/;
/** Matches a word that `shellQuote` or `JSON.stringify` has quoted. An apostrophe inside a word does not start one. */
const QUOTED_WORD = /(?<=^|[\s=(])(?:\$'(?:[^'\\]|\\.)*'|'[^']*'(?:\\''[^']*')*|"(?:[^"\\]|\\.)*")(?![\w'])/g;
/** Matches the word "trimast" in a path that is not quoted, as in "/srv/trimast up" or "/srv/my trimast demo/data". */
const IN_PATH = /(?<=[/\\.-])trimast |\btrimast [\w-]{1,100}[/\\]/g;
const PLACEHOLDER = /\0(\d+)\0/g;

/** Applies `rewrite` to the hint's own words. The user's paths and quoted words may look like commands, and must stay as they are. */
function rewriteOwnWords(hint: string, dataDir: string | undefined, rewrite: (text: string) => string): string {
  const userTexts: string[] = [];
  const setAside = (text: string): string => `\0${userTexts.push(text) - 1}\0`;
  const unquoted = hint.replaceAll("\0", "\\u0000").replace(QUOTED_WORD, setAside);
  const withoutDataDir = dataDir?.includes("trimast ") ? unquoted.replaceAll(dataDir, setAside) : unquoted;
  return rewrite(withoutDataDir.replace(IN_PATH, setAside)).replace(PLACEHOLDER, (_, index: string) => userTexts[Number(index)] ?? "");
}

/** Commands in a hint as the user can type them. */
export function addNpxIfNeeded(hint: string, env = process.env, dataDir?: string): string {
  if (!NPM_SCRIPTS.test(env["npm_lifecycle_script"] ?? "")) return hint;
  return rewriteOwnWords(hint, dataDir, (text) => text.replace(/(?<!npx )\btrimast (?=[a-z](?!\d))/g, "npx trimast "));
}

/** Hints are written for the usual directory. For a cluster elsewhere each command in them names it: pasted as they are, they would act on
 *  another cluster. */
export function addDataDirToHint(hint: string, dataDir: string | undefined, env = process.env): string {
  const isUsual = dataDir === undefined || dataDir === usualDirectory(env);
  return addNpxIfNeeded(isUsual ? hint : rewriteOwnWords(hint, dataDir, (text) => withDirectory(text, dataDir)), env, dataDir);
}
function withDirectory(hint: string, dataDir: string): string {
  const name = getClusterNameOfDirectory(dataDir);
  return hint.replace(COMMAND, (command, at: number) => {
    const rest = hint.slice(at + command.length).split(END)[0] ?? "";
    if (/--(data-dir|help)\b/.test(rest)) return command;
    if (command === "trimast etcdctl" && /--endpoints\b/.test(rest)) return command;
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
