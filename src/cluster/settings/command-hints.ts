import { shellQuote } from "../../lib/base/words/index.ts";

/** Verbs that act on a data directory. */
const COMMAND =
  /\btrimast (?:up|master|start|restart|rejoin|resize \w+|down|reset|kill|pause|resume|partition|cut|slow|disk|clock|heal|clients|fault(?= --user)|status|wait|top|logs|doctor|why|kubectl|etcdctl|node add|image \w+|kv lease [\w-]+|kv (?!lease)\w+|snapshot save|config print|verify(?! --endpoints)|finish-upgrade|serve|recover|uninstall|remove|token (?:ls|rm)|rotate \w+)(?![\w-])/g;
/** Where a command in a hint ends and the next words begin. */
const END = /[,;·)]| {2,}| or /;

/** Matches a word that `shellQuote` or `JSON.stringify` has quoted. An apostrophe inside a word does not start one. */
const QUOTED_WORD = /(?<=^|[\s=(])(?:\$'(?:[^'\\]|\\.)*'|'[^']*'(?:\\''[^']*')*|"(?:[^"\\]|\\.)*")(?![\w'])/g;
/** Matches the word "trimast" in a path that is not quoted, as in "/srv/trimast up" or "/srv/my trimast demo/data". */
const IN_PATH = /(?<=[/\\.-])trimast |\btrimast [\w-]{1,100}[/\\]/g;
const PLACEHOLDER = /\0(\d+)\0/g;

/** Applies `rewrite` to the hint's own words. The user's paths and quoted words may look like commands, and must stay as they are. */
export function rewriteOwnWords(hint: string, dataDir: string | undefined, rewrite: (text: string) => string): string {
  const userTexts: string[] = [];
  const setAside = (text: string): string => `\0${userTexts.push(text) - 1}\0`;
  const unquoted = hint.replaceAll("\0", "\\u0000").replace(QUOTED_WORD, setAside);
  const withoutDataDir = dataDir?.includes("trimast ") ? unquoted.replaceAll(dataDir, setAside) : unquoted;
  return rewrite(withoutDataDir.replace(IN_PATH, setAside)).replace(PLACEHOLDER, (_, index: string) => userTexts[Number(index)] ?? "");
}

/**
 * Makes each command in a hint name its cluster, because it would otherwise act on another one when it is pasted. `getName` returns the
 * cluster's name if a verb can take that with `--name`.
 */
export function nameClusterInHint(hint: string, dataDir: string, getName: (verb: string) => string | undefined = () => undefined): string {
  return rewriteOwnWords(hint, dataDir, (text) =>
    text.replace(COMMAND, (command, at: number) => {
      const rest = text.slice(at + command.length).split(END)[0] ?? "";
      if (/--(data-dir|help)\b/.test(rest)) return command;
      if (command === "trimast etcdctl" && /--endpoints\b/.test(rest)) return command;
      const name = getName(command.replace("trimast ", ""));
      if (name === undefined) return `${command} --data-dir ${shellQuote(dataDir)}`;
      return /--name\b/.test(rest) ? command : `${command} --name ${name}`;
    }),
  );
}
