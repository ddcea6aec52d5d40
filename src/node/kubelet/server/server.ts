import { encodeJson } from "../../../lib/base/index.ts";
import { type Log, SILENT } from "../../../lib/host/index.ts";
import { streamed } from "../../../lib/http/index.ts";
import type { HttpResponse, IncomingRequest } from "../../../lib/http/types.ts";
import { judgePage, type PagePolicy, type PageRequest } from "../../../lib/wire/http/index.ts";
import { APISERVER, apiserverAlone } from "../access/apiserver-alone.ts";
import type { Access } from "../access/types.ts";
import { handleVolumeRequest } from "../claims/remote.ts";
import { listenForClients } from "../listener.ts";
import { serveCommand, type Wanted } from "./command.ts";
import { COMMAND_WORDS_MAX } from "./limits.ts";
import { serveLogFiles } from "./log-files.ts";
import { serveLogQuery } from "./log-query.ts";
import { servePortForward } from "./port-forward.ts";
import { nodeQuestions } from "./questions.ts";
import { textResponse, type Upgrading } from "./responses.ts";
import type { ContainerRef, LogOptions, NodeRuntime } from "./runtime.ts";

export interface NodeServerOptions {
  readonly runtime: NodeRuntime;
  /** PEMs. `ca`: the authority of clients' certificates. */
  readonly tls: { readonly key: string; readonly cert: string; readonly ca: string };
  /** Identifies and authorizes clients. Default: apiservers and administrators only. */
  readonly access?: Access;
  /** Gets the cause when a client is refused because `access` failed. */
  readonly log?: Log;
  readonly host: string;
  /** 0: any that is free. */
  readonly port: number;
}
export interface NodeServer {
  readonly port: number;
  /** For connections from now on. */
  setTls(tls: NodeServerOptions["tls"]): void;
  close(): Promise<void>;
}

/** A node's HTTPS endpoint: logs, exec, attach and port-forward of its pods, as the apiserver asks for them. */
export function serveNode({ runtime, access = apiserverAlone, log = SILENT, ...at }: NodeServerOptions): Promise<NodeServer> {
  const serving = { runtime, access, log };
  return listenForClients(at, async (request) => {
    const upgrade = request.raw?.upgrade;
    const { parts, query } = urlOf(request);
    const refused = await refuseCaller(serving, request, parts);
    if (refused !== undefined) return textResponse(refused.code, refused.message);
    return upgrade === undefined
      ? answer(runtime, request.method, parts, query)
      : answerUpgrade(runtime, { request, ...upgrade }, parts, query);
  });
}

function urlOf({ url }: IncomingRequest): { readonly parts: readonly string[]; readonly query: URLSearchParams } {
  const [path = "", ...rest] = url.split("?");
  return { parts: path.split("/").slice(1).map(decoded), query: new URLSearchParams(rest.join("?")) };
}
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

// ---------------------------------------------------------------- rights

interface Serving {
  readonly runtime: NodeRuntime;
  readonly access: Access;
  readonly log: Log;
}
interface Refusal {
  readonly code: 401 | 403 | 421 | 500;
  readonly message: string;
}
const OF_ONE_POD: ReadonlySet<string> = new Set(["containerLogs", "exec", "attach", "portForward"]);

/** Refuse all web pages: browsers send a client certificate to any address that a page names. */
const NO_PAGES: PagePolicy = { hosts: [], origins: [], loopbackPages: false };
const pageOf = (request: IncomingRequest): PageRequest => ({
  host: request.header(":authority") ?? request.header("host"),
  origin: request.header("origin"),
  serverName: request.serverName,
});

/** Undefined: the caller may. */
async function refuseCaller(
  { runtime, access, log }: Serving,
  request: IncomingRequest,
  parts: readonly string[],
): Promise<Refusal | undefined> {
  const logFailure = (message: string) => (error: unknown) => void log.warn(message, { why: String(error) });
  const caller = await access.identify(request).catch(logFailure("cannot authenticate a request"));
  if (caller === undefined) return { code: 401, message: "Unauthorized" };
  // The apiserver has checked the page already, and forwards its client's headers.
  const page = caller.name === APISERVER ? undefined : judgePage(pageOf(request), NO_PAGES);
  if (page?.kind === "refused") return { code: page.status, message: page.message };
  const [kind = "", namespace = "", pod = ""] = parts;
  // On an endpoint that serves several nodes, the other paths show all of them, and so require authorization for all nodes.
  const node = runtime.nodeName ?? (OF_ONE_POD.has(kind) ? runtime.nodeOf?.(namespace, pod) : undefined);
  const questions = nodeQuestions(request.method, parts, node ?? "");
  const verb = questions[0]?.verb ?? "";
  for (const question of questions) {
    const isAllowed = await access.allows(caller, question).catch(logFailure("cannot authorize a request"));
    if (isAllowed) return undefined;
    const { subresource } = question;
    if (isAllowed === undefined) {
      const what = `(user=${caller.name}, verb=${verb}, resource=nodes, subresource=${subresource})`;
      return { code: 500, message: `Authorization error ${what}` };
    }
  }
  const asked = questions.map((q) => q.subresource).join(" ");
  return { code: 403, message: `Forbidden (user=${caller.name}, verb=${verb}, resource=nodes, subresource(s)=[${asked}])\n` };
}

// ---------------------------------------------------------------- plain requests

function answer(
  runtime: NodeRuntime,
  method: string,
  parts: readonly string[],
  query: URLSearchParams,
): HttpResponse | Promise<HttpResponse> {
  switch (parts[0]) {
    case "healthz":
      return textResponse(200, "ok");
    case "pods":
      return podList(runtime.pods());
    case "runningpods":
      return runtime.runningPods?.().then(podList, internal) ?? NOT_FOUND;
    case "logs":
      return method === "GET" || method === "HEAD" ? machineLogs(runtime, parts.slice(1).join("/"), query) : NOT_ALLOWED;
    case "checkpoint":
      return method === "POST" ? checkpoint(runtime, refOf(parts), query) : NOT_ALLOWED;
    case "volumes":
      if (runtime.volumes === undefined) return NOT_FOUND;
      return method === "POST" ? handleVolumeRequest(runtime.volumes, parts.slice(1), query) : NOT_ALLOWED;
    case "containerLogs":
      return logs(runtime, refOf(parts), query);
    case "exec":
    case "attach":
    case "portForward":
      return textResponse(400, "unable to upgrade: missing upgrade headers in request");
    default:
      return documentOf(runtime, parts.join("/"));
  }
}
const NOT_FOUND = textResponse(404, "404 page not found");
const NOT_ALLOWED = textResponse(405, "405: Method Not Allowed");
const internal = ({ message }: Error): HttpResponse => textResponse(500, message);
const podList = (items: readonly object[]): HttpResponse =>
  textResponse(200, encodeJson({ kind: "PodList", apiVersion: "v1", metadata: {}, items }), "application/json");

function machineLogs({ logFiles, hasLogQuery }: NodeRuntime, path: string, query: URLSearchParams): HttpResponse | Promise<HttpResponse> {
  if (logFiles === undefined) return NOT_FOUND;
  return hasLogQuery === true ? serveLogQuery(logFiles, path, query) : serveLogFiles(logFiles, path);
}
async function checkpoint(runtime: NodeRuntime, ref: ContainerRef, query: URLSearchParams): Promise<HttpResponse> {
  if (runtime.checkpoint === undefined) return NOT_FOUND;
  if (runtime.refuses({ ...ref, container: undefined }) !== undefined) return textResponse(404, "pod does not exist");
  if (runtime.refuses(ref) !== undefined) return textResponse(404, `container ${ref.container} does not exist`);
  const timeout = query.getAll("timeout").at(-1) ?? "0";
  if (!/^[+-]?\d{1,15}$/.test(timeout)) return textResponse(404, "cannot parse value of timeout parameter");
  const { namespace, pod, container } = ref;
  return runtime.checkpoint(ref, Number(timeout)).then(
    (path) => textResponse(200, encodeJson({ items: [path] }), "application/json"),
    ({ message }: Error) => textResponse(500, `checkpointing of ${namespace}/${pod}/${container} failed (${message})`),
  );
}
async function documentOf(runtime: NodeRuntime, path: string): Promise<HttpResponse> {
  const document = await runtime.document?.(path);
  return document === undefined ? NOT_FOUND : textResponse(200, document.text, document.type);
}

function logs(runtime: NodeRuntime, ref: ContainerRef, query: URLSearchParams): HttpResponse {
  const options = logOptions(query);
  const refused = runtime.refuses(ref) ?? runtime.refusesLogs?.(ref, options);
  if (refused !== undefined) return textResponse(refused.code, refused.message);
  return streamed(200, new Map([["content-type", "text/plain"]]), runtime.logs(ref, options));
}
function logOptions(query: URLSearchParams): LogOptions {
  const number = (name: string): number | undefined => (query.has(name) ? Number(query.get(name)) : undefined);
  const stream = query.get("stream");
  return {
    follow: query.get("follow") === "true",
    previous: query.get("previous") === "true",
    timestamps: query.get("timestamps") === "true",
    tailLines: number("tailLines"),
    limitBytes: number("limitBytes"),
    sinceSeconds: number("sinceSeconds"),
    sinceTime: query.get("sinceTime") ?? undefined,
    stream: stream === "Stdout" || stream === "Stderr" ? stream : "All",
  };
}
const refOf = ([, namespace = "", pod = "", container = ""]: readonly string[]): ContainerRef => ({ namespace, pod, container });

// ---------------------------------------------------------------- upgrades

function answerUpgrade(runtime: NodeRuntime, upgrading: Upgrading, parts: readonly string[], query: URLSearchParams): HttpResponse {
  const ref = refOf(parts);
  const kind = parts[0];
  if (kind !== "exec" && kind !== "attach" && kind !== "portForward") return textResponse(404, "404 page not found");
  const refused = runtime.refuses(kind === "portForward" ? { ...ref, container: undefined } : ref);
  if (refused !== undefined) return textResponse(refused.code, refused.message);
  if (kind === "portForward") {
    const ports = query.getAll("port").flatMap((p) => p.split(",").map(Number));
    return servePortForward(upgrading, ports, { name: ref.pod, connect: (port) => runtime.connect(ref.namespace, ref.pod, port) });
  }
  const wanted = wantedOf(query);
  const command = query.getAll("command");
  if (!wanted.stdin && !wanted.stdout && !wanted.stderr) return textResponse(400, "you must specify at least 1 of stdin, stdout, stderr");
  if (command.length > COMMAND_WORDS_MAX) return textResponse(400, "a command of too many words");
  return serveCommand(upgrading, wanted, (streams) =>
    kind === "exec" ? runtime.exec(ref, command, streams) : runtime.attach(ref, streams),
  );
}
function wantedOf(query: URLSearchParams): Wanted {
  const has = (name: string): boolean => ["1", "true"].includes(query.get(name) ?? "");
  return { stdin: has("input"), stdout: has("output"), stderr: has("error"), tty: has("tty") };
}
