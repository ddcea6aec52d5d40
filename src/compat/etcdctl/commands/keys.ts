import { setTimeout as sleep } from "node:timers/promises";
import { KVService, type RangeRequestInit } from "../../../lib/wire/gen/etcd-rpc.ts";
import { isUnavailable } from "../../../store/etcd/api/index.ts";
import { fromRange, fromTxn } from "../../../store/etcd/codec/index.ts";
import type { Client } from "../client.ts";
import { badArgs, CommandFailure, EXIT } from "../failure.ts";
import type { CommandTable, Invocation } from "../invocation.ts";
import { RANGE_DELETION_DELAY_MS } from "../limits.ts";
import { deleteReport, putReport, rangeReport, txnReport } from "../print/keys.ts";
import { joinParts, LAZY_RANGE, LAZY_RANGE_STREAM, type LazyRange } from "../range-reader.ts";
import { displayText, quote } from "../syntax/byte-string.ts";
import { type ParsedLine, toggle } from "../syntax/flags.ts";
import { parseInt64, toCounter } from "../syntax/numbers.ts";
import { DEL_FLAGS, GET_FLAGS, needsValueFromInput, PUT_FLAGS, parseDelete, parseGet, parsePut } from "../syntax/requests.ts";
import { readTxn } from "../syntax/txn.ts";

async function get(invocation: Invocation): Promise<void> {
  const { line } = invocation;
  const request = fromRange(parseGet(line, "etcdctl"));
  const client = await invocation.connect();
  const response = line.boolean("stream") ? await readStreamed(client, request) : await client.read(LAZY_RANGE, request);
  const { printer } = invocation;
  if (request.countOnly && printer.format !== "fields") throw badArgs("--count-only is only for `--write-out=fields`");
  printer.printsKeys = !line.boolean("print-value-only");
  if (!printer.printsKeys && printer.format !== "simple") throw badArgs("print-value-only is only for `--write-out=simple`");
  printer.show(rangeReport(response));
}

function readStreamed(client: Client, request: RangeRequestInit): Promise<LazyRange> {
  const context = client.timed();
  return client.retry(context, isUnavailable, async () => {
    const parts: LazyRange[] = [];
    for await (const part of client.api.calls.serverStream(LAZY_RANGE_STREAM, context, request)) if (part) parts.push(part);
    return joinParts(parts);
  });
}

async function put(invocation: Invocation): Promise<void> {
  const { line, input } = invocation;
  const request = parsePut(line, "etcdctl", needsValueFromInput(line) ? await input.readAll() : undefined);
  const client = await invocation.connect();
  invocation.show(putReport(await client.write(KVService.put, request)));
}

async function del(invocation: Invocation): Promise<void> {
  const request = parseDelete(invocation.line, "etcdctl");
  await delayRangeDeletion(invocation, invocation.line);
  const client = await invocation.connect();
  invocation.show(deleteReport(await client.write(KVService.deleteRange, request)));
}

async function delayRangeDeletion({ environment }: Invocation, line: ParsedLine): Promise<void> {
  if (line.args.length < 2 || line.boolean("range")) return;
  const range = displayText(line.args.map(quote).join(" and "));
  environment.complain(
    `Warning: Keys between ${range} will be deleted in 2 seconds. Interrupt to cancel, or use --range to avoid the delay.`,
  );
  await sleep(RANGE_DELETION_DELAY_MS);
}

async function txn(invocation: Invocation): Promise<void> {
  const { line, input, out } = invocation;
  invocation.expectArgs();
  const client = await invocation.connect();
  const request = await readTxn({
    dialect: "etcdctl",
    readLine: () => input.readCompleteLine(),
    prompt(heading) {
      if (line.boolean("interactive")) out.line(heading);
      out.flush();
    },
    inspect: async (operation) => (operation.request.kind === "deleteRange" ? delayRangeDeletion(invocation, operation.line) : undefined),
  });
  invocation.show(txnReport(await client.write(KVService.txn, fromTxn(request))));
}

async function compact(invocation: Invocation): Promise<void> {
  const [text] = invocation.expectArgs("revision");
  const revision = parseInt64(text, "decimal");
  if (revision === undefined) throw new CommandFailure(EXIT.error, `"${displayText(text)}" is not a revision`);
  const client = await invocation.connect();
  await client.write(KVService.compact, { revision: toCounter(revision), physical: invocation.line.boolean("physical") });
  invocation.out.line(`compacted revision ${revision}`);
}

export const KEY_COMMANDS: CommandTable = {
  get: { usage: "<key> [range_end]", summary: "Read a key or a range of keys", flags: GET_FLAGS, run: get },
  put: { usage: "<key> [value]", summary: "Write a key; without a value, read it from standard input", flags: PUT_FLAGS, run: put },
  del: { usage: "<key> [range_end]", summary: "Delete a key or a range of keys", flags: DEL_FLAGS, run: del },
  txn: {
    summary: "Run a transaction from standard input; a blank line ends its comparisons, success requests and failure requests",
    flags: { interactive: { ...toggle("prompt for each part"), short: "i" } },
    run: txn,
  },
  compaction: {
    usage: "<revision>",
    summary: "Discard the history before a revision",
    flags: { physical: toggle("wait until the old revisions have been removed") },
    run: compact,
  },
};
