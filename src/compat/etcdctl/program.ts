import { ALARM_COMMAND } from "./commands/alarms.ts";
import { CONCURRENCY_COMMANDS } from "./commands/concurrency.ts";
import { ENDPOINT_COMMANDS } from "./commands/endpoints.ts";
import { KEY_COMMANDS } from "./commands/keys.ts";
import { LEASE_COMMAND } from "./commands/leases.ts";
import { MEMBER_COMMAND } from "./commands/members.ts";
import { ROLE_COMMAND } from "./commands/roles.ts";
import { SNAPSHOT_COMMAND } from "./commands/snapshot.ts";
import { USER_COMMANDS } from "./commands/users.ts";
import { WATCH_COMMAND } from "./commands/watch.ts";
import type { Environment } from "./environment.ts";
import { CommandFailure, EXIT, messageOf } from "./failure.ts";
import { CLUSTER_FLAGS, GLOBAL_FLAGS } from "./global-flags.ts";
import { formatFlags, formatHelp } from "./help.ts";
import { type Command, Invocation } from "./invocation.ts";
import { type ByteString, displayText, encodeText } from "./syntax/byte-string.ts";
import { type FlagTable, findCommandWord, parseLine, resolveCommandName, toggle, UsageError } from "./syntax/flags.ts";

const refused = (refusal: string): Command => ({ summary: `Not supported: ${refusal}`, refusal });
const globalFlagsOf = ({ findCluster }: Environment): FlagTable => ({ ...GLOBAL_FLAGS, ...(findCluster && CLUSTER_FLAGS) });
const HELP_FLAG: FlagTable = { help: { ...toggle("show the help"), short: "h" } };

export const ETCDCTL: Command = {
  summary: "The command line of etcdctl 3.7, for Trimast's store and for etcd",
  subcommands: {
    ...KEY_COMMANDS,
    watch: WATCH_COMMAND,
    lease: LEASE_COMMAND,
    ...CONCURRENCY_COMMANDS,
    member: MEMBER_COMMAND,
    ...ENDPOINT_COMMANDS,
    alarm: ALARM_COMMAND,
    snapshot: SNAPSHOT_COMMAND,
    ...USER_COMMANDS,
    role: ROLE_COMMAND,
    version: { summary: "Show the version of etcdctl that this program follows", run: async ({ out }) => out.line(VERSION_LINES) },
    options: {
      summary: "List the flags that all commands have",
      run: async ({ out, environment }) => out.line(formatFlags(globalFlagsOf(environment))),
    },
    help: {
      usage: "[command]",
      summary: "Show the help of a command",
      run: async (invocation) => printHelp(invocation, findCommand(invocation.line.args, {})),
    },
    check: refused("use etcd's own etcdctl, which works with Trimast's store"),
    "make-mirror": refused("use etcd's own etcdctl, which works with Trimast's store"),
    downgrade: refused("Trimast's store has no downgrade call; for a cluster of etcd, use etcd's own etcdctl"),
    completion: refused("this program has no shell completion"),
  },
};
const VERSION_LINES = "etcdctl version: 3.7.1\nAPI version: 3.7";

interface Selection {
  readonly command: Command;
  readonly path: readonly string[];
  readonly groupFlags: FlagTable;
  /** The command line without the words of `path`. */
  readonly words: readonly ByteString[];
}

function findCommand(args: readonly ByteString[], globalFlags: FlagTable): Selection {
  let selection: Selection = { command: ETCDCTL, path: [], groupFlags: {}, words: args };
  for (;;) {
    const { command, path, words } = selection;
    const groupFlags = { ...selection.groupFlags, ...command.flags };
    const at = findCommandWord(words, { ...globalFlags, ...groupFlags });
    if (command.subcommands === undefined || at === undefined) return selection;
    const word = words[at] ?? "";
    const name = resolveCommandName(word, Object.keys(command.subcommands)) ?? "";
    const subcommand = command.subcommands[name];
    // etcdctl would print a group's help and exit with 0, so that a misspelt command passed for done.
    if (subcommand === undefined) throw new UsageError(`unknown command "${[...path, displayText(word)].join(" ")}"${adviseOn(path)}`);
    selection = { command: subcommand, path: [...path, name], groupFlags, words: words.toSpliced(at, 1) };
  }
}

const adviseOn = ([group]: readonly string[]): string =>
  group === "snapshot" ? "; use trimast snapshot status or trimast snapshot restore" : "";

function printHelp({ out, environment }: Invocation, { command, path, groupFlags }: Selection): void {
  out.line(encodeText(formatHelp([environment.program, ...path], command, { ...groupFlags, ...command.flags })));
}

async function dispatch(args: readonly ByteString[], environment: Environment): Promise<void> {
  const globalFlags = { ...globalFlagsOf(environment), ...HELP_FLAG };
  const selection = findCommand(args, globalFlags);
  const { command, path, groupFlags, words } = selection;
  if (command.refusal !== undefined && !words.includes("--help"))
    throw new CommandFailure(EXIT.badFeature, `${path.join(" ")} is not supported: ${command.refusal}`);
  const line = parseLine(words, { ...globalFlags, ...groupFlags, ...command.flags });
  const invocation = new Invocation(line, environment, groupFlags);
  try {
    if (command.run === undefined || line.boolean("help")) printHelp(invocation, selection);
    else await command.run(invocation);
  } finally {
    invocation.close();
  }
}

/** Runs one command line of etcdctl, and returns its exit code. */
export async function runEtcdctl(args: readonly ByteString[], environment: Environment): Promise<number> {
  try {
    await dispatch(args, environment);
    return EXIT.done;
  } catch (error) {
    environment.complain(`Error: ${messageOf(error)}`);
    if (error instanceof UsageError) environment.complain(`Run "${environment.program} --help" for usage.`);
    return error instanceof CommandFailure ? error.exitCode : EXIT.error;
  }
}
