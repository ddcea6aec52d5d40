import { PassThrough, Readable } from "node:stream";
import { type Bytes, encodeJson, utf8 } from "../../../lib/base/index.ts";
import { signalChild, startProgram, tryProgram } from "../../../lib/host/programs/index.ts";
import { streamed } from "../../../lib/http/index.ts";
import type { HttpResponse } from "../../../lib/http/types.ts";
import { readLogFile, serveLogFiles } from "./log-files.ts";
import { textResponse } from "./responses.ts";

/** Limits of one query. Source: the kubelet. */
const SERVICES_MAX = 4;
const SERVICE_CHARS_MAX = 256;
const TAIL_LINES_MAX = 100_000;
const QUERY_MS_MAX = 30_000;
/** The journal's program takes them as a part of an argument. */
const SERVICE = /^[a-zA-Z\-_.:0-9@]+$/;
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

interface Query {
  readonly services: readonly string[];
  readonly files: readonly string[];
  readonly options: Options;
}
interface Options {
  readonly sinceTime?: string;
  readonly untilTime?: string;
  readonly tailLines?: string;
  readonly boot?: string;
  readonly pattern?: string;
}
const OPTIONS = ["sinceTime", "untilTime", "tailLines", "boot", "pattern"] as const satisfies readonly (keyof Options)[];

/** Logs of the machine's services, and files of its folder of logs, as `enableSystemLogQuery` of a kubelet allows it. */
export async function serveLogQuery(folder: string, path: string, asked: URLSearchParams): Promise<HttpResponse> {
  const queries = asked.getAll("query");
  const names = queries.filter((name) => name.trim() !== "");
  const isFile = (name: string): boolean => /[/\\]/.test(name);
  const options: Options = Object.fromEntries(OPTIONS.flatMap((name) => (asked.get(name) ? [[name, asked.get(name)]] : [])));
  const query = { services: names.filter((name) => !isFile(name)), files: names.filter(isFile), options };
  if (queries.length === 0 && Object.keys(options).length === 0) return serveLogFiles(folder, path);
  const malformed = [
    ...(queries.length > 0 && names.length === 0 ? [invalid("query", queries, "query cannot be empty")] : []),
    ...malformedOptions(options),
  ];
  if (malformed.length > 0) return textResponse(400, `${joined(malformed)}\n`);
  const refused = refusals(query);
  if (refused.length > 0) return textResponse(406, `${joined(refused)}\n`);
  const [file] = query.files;
  return file === undefined ? answerServices(folder, query) : serveLogFiles(folder, file.replaceAll("\\", "/"));
}
const invalid = (field: string, value: unknown, why: string): string => `${field}: Invalid value: ${encodeJson(value)}: ${why}`;
const joined = (reasons: readonly string[]): string => (reasons.length === 1 ? (reasons[0] ?? "") : `[${reasons.join(", ")}]`);

function malformedOptions(options: Options): readonly string[] {
  const times = (["sinceTime", "untilTime"] as const).filter((name) => options[name] !== undefined && !isTime(options[name]));
  const numbers = (["boot", "tailLines"] as const).filter((name) => options[name] !== undefined && !/^[+-]?\d{1,9}$/.test(options[name]));
  return [
    ...times.map((name) => invalid(name, options[name], "invalid time format")),
    ...numbers.map((name) => invalid(name, options[name], `strconv.Atoi: parsing ${JSON.stringify(options[name])}: invalid syntax`)),
  ];
}
const isTime = (text: string): boolean => TIME.test(text) && !Number.isNaN(Date.parse(text));

function refusals({ services, files, options }: Query): readonly string[] {
  const { sinceTime, untilTime, boot = "0", tailLines = "0" } = options;
  const long = services.filter((name) => name.length > SERVICE_CHARS_MAX);
  const unsafe = services.filter((name) => !long.includes(name) && !SERVICE.test(name));
  const isReversed = sinceTime !== undefined && untilTime !== undefined && Date.parse(sinceTime) > Date.parse(untilTime);
  const isInRange = Number(tailLines) >= 0 && Number(tailLines) <= TAIL_LINES_MAX;
  return [
    ...long.map((name) => invalid("query", name, `length must be less than ${SERVICE_CHARS_MAX}`)),
    ...unsafe.map((name) => invalid("query", name, "input contains unsupported characters")),
    ...(services.length > SERVICES_MAX ? [`query: Too many: ${services.length}: must have at most ${SERVICES_MAX} items`] : []),
    ...(services.length + files.length === 0 ? ["query: Required value: cannot be empty with options"] : []),
    ...(services.length > 0 && files.length > 0 ? [invalid("query", [...files, ...services], "cannot specify a file and service")] : []),
    ...(files.length > 1 ? [invalid("query", files, "cannot specify more than one file")] : []),
    ...(files.length === 1 && Object.keys(options).length > 0 ? [invalid("query", files, "cannot specify file with options")] : []),
    ...(isReversed ? [invalid("untilTime", untilTime, "must be after `sinceTime`")] : []),
    ...(Number(boot) > 0 ? [invalid("boot", Number(boot), "must be less than 1")] : []),
    ...(isInRange ? [] : [invalid("tailLines", Number(tailLines), `must be between 0 and ${TAIL_LINES_MAX}, inclusive`)]),
  ];
}

const HEADERS = new Map([["content-type", "text/plain;charset=UTF-8"]]);
/** A service that the journal does not know may have a file of its own. */
async function answerServices(folder: string, { services, options }: Query): Promise<HttpResponse> {
  const units = await tryProgram("journalctl", ["--field", "_SYSTEMD_UNIT"], { timeoutMs: QUERY_MS_MAX }).catch(() => undefined);
  const inFiles = services.filter((service) => units?.exitCode !== 0 || !units.stdout.split("\n").includes(`${service}.service`));
  if (inFiles.length === 0) return streamed(200, HEADERS, await readJournal(services, options));
  if (Object.keys(options).length === 0) return streamed(200, HEADERS, Readable.from(filesOf(folder, inFiles), { objectMode: false }));
  const why = `\noptions present and query resolved to log files for [${inFiles.join(" ")}]\ntry without specifying options\n`;
  return streamed(200, HEADERS, Readable.from([utf8(why)]));
}
async function* filesOf(folder: string, services: readonly string[]): AsyncGenerator<Bytes> {
  for (const service of services) {
    let file: Readable | undefined;
    for (const name of [service, `${service}.log`, `${service}/${service}.log`]) file ??= await readLogFile(folder, name);
    if (file === undefined) yield utf8(`\nlog not found for ${service}\n`);
    else yield* file;
  }
}

async function readJournal(services: readonly string[], { sinceTime, untilTime, tailLines, boot, pattern }: Options): Promise<Readable> {
  const timeOf = (text: string): string => `${new Date(text).toISOString().slice(0, 19).replace("T", " ")} UTC`;
  const args = [
    ...["--utc", "--no-pager", "--output=short-precise"],
    ...(sinceTime === undefined ? [] : [`--since=${timeOf(sinceTime)}`]),
    ...(untilTime === undefined ? [] : [`--until=${timeOf(untilTime)}`]),
    ...(tailLines === undefined ? [] : ["--pager-end", `--lines=${Number(tailLines)}`]),
    ...services.map((service) => `--unit=${service}`),
    ...(pattern === undefined ? [] : [`--grep=${pattern}`, "--case-sensitive=false"]),
    ...(boot === undefined ? [] : ["--boot", `${Number(boot)}`]),
  ];
  const child = await startProgram("journalctl", args, { stdio: "pipe", timeout: QUERY_MS_MAX, killSignal: "SIGKILL" });
  child.stdin.end();
  const lines = new PassThrough();
  for (const output of [child.stdout, child.stderr]) output.pipe(lines, { end: false });
  child.once("close", () => lines.end());
  // The client may leave before the end.
  lines.once("close", () => signalChild(child, "SIGKILL"));
  return lines;
}
