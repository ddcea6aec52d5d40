// Passes the arguments of `trimast kv` to the parsers that it shares with `trimast etcdctl`.
import {
  type ByteString,
  CommandFailure,
  encodeText,
  type FlagTable,
  Input,
  ParsedLine,
  parseCompare,
  parseOperation,
  readTxn,
  trimSpace,
} from "../../compat/etcdctl/index.ts";
import { type Bytes, latin1, NotText, textOf } from "../../lib/base/index.ts";
import type { TxnRequest } from "../../store/etcd/api/index.ts";
import { CliError } from "../errors.ts";
import { bytesOfArgument, LOST_BYTES, LOST_BYTES_FIX } from "../terminal/index.ts";

export function toByteString(argument: string): ByteString {
  const bytes = bytesOfArgument(argument);
  if (bytes === undefined) throw new CliError("TE0002", LOST_BYTES, { fix: LOST_BYTES_FIX });
  return bytes;
}

/** Runs a parser, and reports what it refuses as a wrong value. */
export async function parsing<T>(command: string, parse: () => T | Promise<T>): Promise<T> {
  try {
    return await parse();
  } catch (error) {
    throw error instanceof CommandFailure ? new CliError("TE0002", error.message, { fix: `trimast kv ${command} --help` }) : error;
  }
}

type FlagValues = Readonly<Record<string, string | boolean | undefined>>;

export function toParsedLine(table: FlagTable, args: readonly (string | undefined)[], flags: FlagValues): ParsedLine {
  const line = new ParsedLine(table);
  line.args.push(...args.filter((arg) => arg !== undefined).map(toByteString));
  for (const [name, value] of Object.entries(flags)) if (value !== undefined) line.set(name, toByteString(String(value)));
  return line;
}

export const readInput = (): Promise<Bytes> => new Input(() => process.stdin).readAll();

export interface TxnFlags {
  readonly if?: readonly string[];
  readonly then?: readonly string[];
  readonly else?: readonly string[];
}

export function parseTxnFlags(flags: TxnFlags): TxnRequest {
  const parseOperations = (texts: readonly string[] = []) => texts.map((text) => parseOperation(toByteString(text), "kv").request);
  const compare = (flags.if ?? []).map((text) => parseCompare(toByteString(text), "kv"));
  return { kind: "txn", compare, success: parseOperations(flags.then), failure: parseOperations(flags.else) };
}

const UTF16_MARK = /^(\xff\xfe|\xfe\xff)/;
const UTF8_MARK = /^\xef\xbb\xbf/;

function decodeUtf16(input: Bytes): ByteString {
  try {
    return encodeText(textOf(input));
  } catch (error) {
    if (!(error instanceof NotText)) throw error;
    throw new CliError("TE0002", `standard input, line ${error.line}: ${error.message}`, { fix: "trimast kv txn --help" });
  }
}

/** Unlike etcdctl, `trimast kv` needs no blank lines after the last part. */
export async function parseTxnInput(input: Bytes): Promise<TxnRequest> {
  const bytes = latin1(input);
  const lines = (UTF16_MARK.test(bytes) ? decodeUtf16(input) : bytes.replace(UTF8_MARK, "")).split(/\r\n?|\n/);
  let next = 0;
  const request = await readTxn({ dialect: "kv", readLine: async () => lines[next++] ?? "" });
  const fix = "write the comparisons, the requests for success and those for failure, with exactly one blank line after each part";
  if (lines.slice(next).some((line) => trimSpace(line) !== "")) throw new CliError("TE0002", "the transaction has a fourth part", { fix });
  if (request.compare.length + request.success.length + request.failure.length === 0)
    throw new CliError("TE0002", "standard input has no transaction", { fix: "trimast kv txn --help" });
  return request;
}
