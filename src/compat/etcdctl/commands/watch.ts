import { ETCD_ERRORS, type KeyRange, type WatchCreateRequest, type WatchResponse } from "../../../store/etcd/api/index.ts";
import { runChild } from "../child.ts";
import type { Client } from "../client.ts";
import { badArgs, CommandFailure, EXIT, messageOf } from "../failure.ts";
import { readVariable } from "../global-flags.ts";
import type { Command, Invocation } from "../invocation.ts";
import { eventTypeOf, type WatchResult, watchReport } from "../print/keys.ts";
import { type ByteString, decodeText, displayText, quoteBytes } from "../syntax/byte-string.ts";
import { type FlagTable, type ParsedLine, parseLine, toggle } from "../syntax/flags.ts";
import { toCounter } from "../syntax/numbers.ts";
import { parseRange } from "../syntax/requests.ts";
import { splitWords } from "../syntax/txn.ts";
import { openWatcher, type Watcher } from "../watcher.ts";

const FLAGS: FlagTable = {
  interactive: { ...toggle("read the lines `watch KEY` and `progress` from standard input"), short: "i" },
  prefix: toggle("watch all keys with this prefix"),
  rev: { type: "integer", help: "start at this revision" },
  "prev-kv": toggle("print the previous key and value of each event"),
  "progress-notify": toggle("print the server's periodic progress notifications"),
};

interface WatchArgs {
  readonly keys: readonly ByteString[];
  readonly command: readonly ByteString[];
}

function readKeyVariables({ environment }: Invocation): readonly ByteString[] {
  const keys = [readVariable(environment, "ETCDCTL_WATCH_KEY"), readVariable(environment, "ETCDCTL_WATCH_RANGE_END")];
  if (keys[0] === "" && keys[1] !== "") throw badArgs("ETCDCTL_WATCH_KEY is empty but ETCDCTL_WATCH_RANGE_END is set");
  return keys.filter((key) => key !== "");
}

function splitArgs({ args, separatorAt }: ParsedLine, variableKeys: readonly ByteString[]): WatchArgs {
  const keys = args.slice(0, separatorAt);
  const command = args.slice(keys.length);
  if (separatorAt !== undefined && command.length === 0) throw badArgs("bad number of arguments (found separator --, but no commands)");
  if (keys.length > 0 && variableKeys.length > 0) throw badArgs("bad number of arguments (found conflicting environment key)");
  if (keys.length + variableKeys.length === 0) throw badArgs("bad number of arguments");
  return { keys: [...variableKeys, ...keys], command };
}

function toRequest(line: ParsedLine, { keys }: WatchArgs): KeyRange & Partial<WatchCreateRequest> {
  return {
    // With more than two arguments, etcdctl watches only the first.
    ...parseRange(keys.length > 2 ? keys.slice(0, 1) : keys, { prefix: line.boolean("prefix"), fromKey: false }),
    startRevision: toCounter(line.integer("rev")),
    prevKv: line.boolean("prev-kv"),
    progressNotify: line.boolean("progress-notify"),
  };
}

const startWatcher = (client: Client, request: ReturnType<typeof toRequest>): Watcher =>
  openWatcher(client.api, { ...client.context, requireLeader: true }, request);

/** etcd's Go client reports a watch that was rejected or lost in this form. */
const LOST: WatchResult = {
  header: { clusterId: 0n, memberId: 0n, revision: 0, raftTerm: 0 },
  events: [],
  compactRevision: 0,
  canceled: true,
  cancelReason: "",
};

/** Prints responses until the watch is cancelled. */
async function printResponses(invocation: Invocation, watcher: Watcher, command: readonly ByteString[]): Promise<void> {
  const showEnd = (reason: string, result: WatchResult): void => {
    invocation.environment.complain(`watch was canceled (${reason})`);
    invocation.show(watchReport(result));
  };
  try {
    for await (const response of watcher.responses) {
      const reason = response.compactRevision === 0 ? response.cancelReason : ETCD_ERRORS.compacted.text;
      if (response.canceled) return showEnd(reason, response.created ? LOST : response);
      if (response.events.length === 0) invocation.out.line(`progress notify: ${response.header.revision}`);
      invocation.show(watchReport(response));
      if (command.length > 0) await runForEvents(invocation, command, response);
    }
  } catch (error) {
    if (error instanceof CommandFailure) throw error;
    showEnd(messageOf(error), LOST);
  }
}

async function runForEvents(invocation: Invocation, command: readonly ByteString[], { header, events }: WatchResponse): Promise<void> {
  for (const event of events) {
    const env = {
      ...invocation.environment.variables,
      ETCD_WATCH_REVISION: String(header.revision),
      ETCD_WATCH_EVENT_TYPE: `"${eventTypeOf(event)}"`,
      ETCD_WATCH_KEY: decodeText(quoteBytes(event.kv.key)),
      ETCD_WATCH_VALUE: decodeText(quoteBytes(event.kv.value)),
    };
    const outcome = await runChild(invocation, command, env).then((code) => code && `exit status ${code}`, messageOf);
    if (outcome !== 0) throw new CommandFailure(EXIT.error, `command ${displayText(command[0] ?? "")} failed (${outcome})`);
  }
}

/** Runs until standard input ends, which etcdctl reports as an error, or until the command of a watch fails. */
async function watchInteractively(invocation: Invocation, variableKeys: readonly ByteString[]): Promise<void> {
  const { environment, input, line } = invocation;
  if (line.args.length > 0 || Object.keys(FLAGS).some((flag) => flag !== "interactive" && line.has(flag)))
    environment.complain("Warning: with --interactive, keys and flags of watch count only on the lines of standard input");
  const client = await invocation.connect();
  const watchers = new Set<Watcher>();
  const readCommands = async (fail: (error: unknown) => void): Promise<void> => {
    for (;;) {
      const text = await input.readCompleteLine();
      const [verb, ...words] = splitWords(text, "etcdctl");
      const refuse = (why: string): void => environment.complain(`Invalid command ${displayText(text)} (${why})`);
      if (verb === "progress") for (const watcher of watchers) watcher.requestProgress();
      else if (verb !== "watch") refuse("watch and progress are supported");
      else if (words.length + variableKeys.length === 0) refuse("no key is provided");
      else {
        const request = parseWatchLine(words);
        const args = splitArgs(request, variableKeys);
        if (args.keys.length === 2 && request.boolean("prefix")) refuse("`range_end` and `--prefix` are mutually exclusive");
        else {
          const watcher = startWatcher(client, toRequest(request, args));
          watchers.add(watcher);
          printResponses(invocation, watcher, args.command).then(() => watchers.delete(watcher), fail);
        }
      }
    }
  };
  await new Promise((_, reject) => readCommands(reject).catch(reject));
}

function parseWatchLine(words: readonly ByteString[]): ParsedLine {
  try {
    return parseLine(words, FLAGS);
  } catch (error) {
    throw badArgs(messageOf(error));
  }
}

async function watch(invocation: Invocation): Promise<void> {
  const { line } = invocation;
  const variableKeys = readKeyVariables(invocation);
  if (line.boolean("interactive")) return watchInteractively(invocation, variableKeys);
  const args = splitArgs(line, variableKeys);
  const client = await invocation.connect();
  await printResponses(invocation, startWatcher(client, toRequest(line, args)), args.command);
  throw new CommandFailure(EXIT.interrupted, "watch is canceled by the server");
}

export const WATCH_COMMAND: Command = {
  usage: "[key] [range_end] [-- command...]",
  summary: "Print the changes of a key or a range, and run a command for each",
  flags: FLAGS,
  run: watch,
};
