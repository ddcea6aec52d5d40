import {
  DEL_FLAGS,
  GET_FLAGS,
  LAZY_RANGE,
  needsValueFromInput,
  Output,
  PUT_FLAGS,
  parseDelete,
  parseGet,
  parsePut,
} from "../../compat/etcdctl/index.ts";
import type { OpResult, RangeRequest, RequestOp } from "../../store/etcd/api/index.ts";
import { fromRange } from "../../store/etcd/codec/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { type StoreFlags, withStore } from "../store-target.ts";
import { parseTxnFlags, parseTxnInput, parsing, readInput, type TxnFlags, toParsedLine } from "./arguments.ts";
import { kvJson, opJson, type Pair, prevKvJson } from "./json.ts";
import { formatTrace, putWithTrace, toPutError } from "./trace.ts";
import { wholeNumber } from "./values.ts";

export interface KvFlags extends StoreFlags {
  readonly output?: "text" | "json" | "value";
}

export interface KeyFlags extends KvFlags {
  readonly prefix?: boolean;
  readonly fromKey?: boolean;
  readonly rev?: string;
  readonly limit?: string;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  readonly serializable?: boolean;
  readonly prevKv?: boolean;
  readonly lease?: string;
  readonly trace?: boolean;
}

export function printBatched(out: Out, print: (output: Output) => void): ExitCode {
  const output = new Output((bytes) => out.printData(bytes));
  print(output);
  output.flush();
  return EXIT.done;
}

export function printJson(out: Out, value: object): ExitCode {
  out.print(JSON.stringify(value));
  return EXIT.done;
}

export function printPairs(output: Output, pairs: Iterable<Pair>, { withKeys = true, withValues = true } = {}): void {
  for (const { key, value } of pairs) {
    if (withKeys) output.bytesLine(key);
    if (withValues) output.bytesLine(value);
  }
}

export const parseRead = (args: readonly (string | undefined)[], flags: KeyFlags): RangeRequest =>
  parseGet(
    toParsedLine(GET_FLAGS, args, {
      prefix: flags.prefix,
      "from-key": flags.fromKey,
      rev: String(wholeNumber(flags.rev, "--rev")),
      limit: String(wholeNumber(flags.limit, "--limit")),
      "keys-only": flags.keysOnly,
      "count-only": flags.countOnly,
      consistency: flags.serializable ? "s" : "l",
    }),
    "kv",
  );

function printRange(
  output: Output,
  range: { readonly count: number; readonly kvs: Iterable<Pair> },
  request: RangeRequest,
  flags: KvFlags,
): void {
  if (request.countOnly) output.line(String(range.count));
  else printPairs(output, range.kvs, { withKeys: flags.output !== "value", withValues: !request.keysOnly });
}

function printResult(output: Output, result: OpResult, request: RequestOp | undefined, flags: KvFlags): void {
  if (result.kind === "range" && request?.kind === "range") printRange(output, result, request, flags);
  const withKeys = flags.output !== "value";
  if (result.kind === "put") {
    output.line("OK");
    printPairs(output, result.prevKv ? [result.prevKv] : [], { withKeys });
  }
  if (result.kind === "deleteRange") {
    output.line(String(result.deleted));
    printPairs(output, result.prevKvs, { withKeys });
  }
}

function refuseEmptyOutput(isKeysOnly: boolean, { output }: KvFlags): void {
  if (isKeysOnly && output === "value")
    throw new CliError("TE0002", "--keys-only with -o value would print nothing", { fix: "leave out one of them" });
}

export async function get(key: string, end: string | undefined, flags: KeyFlags, out: Out): Promise<ExitCode> {
  refuseEmptyOutput(flags.keysOnly === true, flags);
  const request = await parsing("get", () => parseRead([key, end], flags));
  return withStore(flags, async ({ api, context }) => {
    const range = await api.calls.unary(LAZY_RANGE, context, fromRange(request), true);
    if (flags.output !== "json") return printBatched(out, (output) => printRange(output, range, request, flags));
    return printJson(out, { revision: range.header?.revision, count: range.count, more: range.more, kvs: Array.from(range.kvs, kvJson) });
  });
}

export async function put(key: string, value: string | undefined, flags: KeyFlags, out: Out): Promise<ExitCode> {
  // The timeout begins only after the input has been read.
  const request = await parsing("put", async () => {
    const line = toParsedLine(PUT_FLAGS, [key, value], { lease: flags.lease, "prev-kv": flags.prevKv });
    return parsePut(line, "kv", needsValueFromInput(line) ? await readInput() : undefined);
  });
  return withStore(flags, async ({ api, options, context }) => {
    const response = flags.trace
      ? await putWithTrace(options, context, request)
      : { result: await api.put(context, request), trace: undefined };
    const { trace } = response;
    if (trace !== undefined && flags.output !== "json") out.print(formatTrace(out.style, trace));
    if ("error" in response) {
      if (flags.output === "json") printJson(out, { trace });
      throw toPutError(response.error);
    }
    const { result } = response;
    if (flags.output === "json") return printJson(out, { revision: result.header.revision, ...prevKvJson(result.prevKv), trace });
    return printBatched(out, (output) => printResult(output, result, request, flags));
  });
}

export async function del(key: string, end: string | undefined, flags: KeyFlags, out: Out): Promise<ExitCode> {
  const values = { prefix: flags.prefix, "from-key": flags.fromKey, "prev-kv": flags.prevKv };
  const request = await parsing("del", () => parseDelete(toParsedLine(DEL_FLAGS, [key, end], values), "kv"));
  return withStore(flags, async ({ api, context }) => {
    const result = await api.deleteRange(context, request);
    if (flags.output !== "json") return printBatched(out, (output) => printResult(output, result, request, flags));
    return printJson(out, { revision: result.header.revision, deleted: result.deleted, prevKvs: result.prevKvs.map(kvJson) });
  });
}

export async function txn(flags: KvFlags & TxnFlags, out: Out): Promise<ExitCode> {
  const hasFlags = flags.if || flags.then || flags.else;
  const request = await parsing("txn", async () => (hasFlags ? parseTxnFlags(flags) : parseTxnInput(await readInput())));
  for (const op of [...request.success, ...request.failure]) refuseEmptyOutput(op.kind === "range" && op.keysOnly === true, flags);
  return withStore(flags, async ({ api, context }) => {
    const { header, succeeded, responses } = await api.txn(context, request);
    if (flags.output === "json") return printJson(out, { revision: header.revision, succeeded, responses: responses.map(opJson) });
    const requests = succeeded ? request.success : request.failure;
    return printBatched(out, (output) => {
      output.line(succeeded ? "SUCCESS" : "FAILURE");
      for (const [i, result] of responses.entries()) printResult(output, result, requests[i], flags);
    });
  });
}
