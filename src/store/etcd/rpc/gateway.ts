import { type Bytes, equalBytes, noteGarbage, utf8 } from "../../../lib/base/index.ts";
import { ElectionService } from "../../../lib/wire/gen/etcd-election.ts";
import { LockService } from "../../../lib/wire/gen/etcd-lock.ts";
import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import { timeoutMs } from "../../../lib/wire/grpc/index.ts";
import {
  JsonError,
  type JsonValue,
  jsonValues,
  lineAndColumn,
  messageFromJson,
  messageToJson,
  type Reader,
  Reader as Readers,
} from "../../../lib/wire/index.ts";
import { type CallContext, EtcdError, GRPC, type GrpcCode, type Soon } from "../api/index.ts";
import { streamAsJson, supportsStreamingJson } from "./gateway-json.ts";
import { BACKLOG_MESSAGE_OVERHEAD_BYTES, JSON_PIECE_BYTES } from "./limits.ts";
import type { RpcMethod, RpcStreamHandlers } from "./method.ts";
import { statusOf } from "./status.ts";

/** etcd's JSON gateway: the same table of methods, in other words. */

export interface GatewayRequest {
  readonly method: string;
  /** Without query. */
  readonly path: string;
  readonly query?: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** This names the client in faults and reports. As in etcd, the gateway does not use it for authentication. */
  readonly certificateName?: string | undefined;
  readonly body: Bytes | LiveBody;
  readonly signal: AbortSignal;
  /** Adjusts the memory that is charged to the request's connection by `bytes`, which may be negative. */
  readonly keep?: (bytes: number) => void;
}
/** A body that goes on while answers go out: the messages of a WebSocket. */
export interface LiveBody {
  /** The most that may be kept of a value that is not whole yet. */
  readonly bytesMax: number;
  follow(reader: { piece(text: string): void; ended(): void }): void;
}
export interface GatewayResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | AsyncIterable<string | Bytes>;
  /** The memory that a streamed body holds until it is sent. */
  readonly heldBytes?: number;
}

interface Codec {
  readonly path: string;
  readonly request: { bytes(m: object): Bytes };
  readonly response: { decode(r: Reader): object };
}
interface Row {
  readonly codec: Codec;
  readonly request: string;
  readonly response: string;
}

const row = (codec: unknown, request: string, response: string): Row => ({ codec: codec as Codec, request, response });
const plain = (codec: unknown, name: string): Row => row(codec, `${name}Request`, `${name}Response`);
const { KVService: KV, LeaseService: L, ClusterService: C, MaintenanceService: M, AuthService: A } = pb;

/** Paths under /v3. */
const ROWS: Readonly<Record<string, Row>> = {
  "/kv/range": plain(KV.range, "Range"),
  "/kv/put": plain(KV.put, "Put"),
  "/kv/deleterange": plain(KV.deleteRange, "DeleteRange"),
  "/kv/txn": plain(KV.txn, "Txn"),
  "/kv/compaction": plain(KV.compact, "Compaction"),
  "/watch": plain(pb.WatchService.watch, "Watch"),
  "/lease/grant": plain(L.leaseGrant, "LeaseGrant"),
  "/lease/revoke": plain(L.leaseRevoke, "LeaseRevoke"),
  "/kv/lease/revoke": plain(L.leaseRevoke, "LeaseRevoke"),
  "/lease/keepalive": plain(L.leaseKeepAlive, "LeaseKeepAlive"),
  "/lease/timetolive": plain(L.leaseTimeToLive, "LeaseTimeToLive"),
  "/kv/lease/timetolive": plain(L.leaseTimeToLive, "LeaseTimeToLive"),
  "/lease/leases": plain(L.leaseLeases, "LeaseLeases"),
  "/kv/lease/leases": plain(L.leaseLeases, "LeaseLeases"),
  "/cluster/member/add": plain(C.memberAdd, "MemberAdd"),
  "/cluster/member/remove": plain(C.memberRemove, "MemberRemove"),
  "/cluster/member/update": plain(C.memberUpdate, "MemberUpdate"),
  "/cluster/member/list": plain(C.memberList, "MemberList"),
  "/cluster/member/promote": plain(C.memberPromote, "MemberPromote"),
  "/maintenance/alarm": plain(M.alarm, "Alarm"),
  "/maintenance/status": plain(M.status, "Status"),
  "/maintenance/defragment": plain(M.defragment, "Defragment"),
  "/maintenance/hash": plain(M.hash, "Hash"),
  "/maintenance/hashkv": plain(M.hashKV, "HashKV"),
  "/maintenance/snapshot": plain(M.snapshot, "Snapshot"),
  "/maintenance/transfer-leadership": plain(M.moveLeader, "MoveLeader"),
  "/maintenance/downgrade": plain(M.downgrade, "Downgrade"),
  "/auth/enable": plain(A.authEnable, "AuthEnable"),
  "/auth/disable": plain(A.authDisable, "AuthDisable"),
  "/auth/status": plain(A.authStatus, "AuthStatus"),
  "/auth/authenticate": plain(A.authenticate, "Authenticate"),
  "/auth/user/add": plain(A.userAdd, "AuthUserAdd"),
  "/auth/user/get": plain(A.userGet, "AuthUserGet"),
  "/auth/user/list": plain(A.userList, "AuthUserList"),
  "/auth/user/delete": plain(A.userDelete, "AuthUserDelete"),
  "/auth/user/changepw": plain(A.userChangePassword, "AuthUserChangePassword"),
  "/auth/user/grant": plain(A.userGrantRole, "AuthUserGrantRole"),
  "/auth/user/revoke": plain(A.userRevokeRole, "AuthUserRevokeRole"),
  "/auth/role/add": plain(A.roleAdd, "AuthRoleAdd"),
  "/auth/role/get": plain(A.roleGet, "AuthRoleGet"),
  "/auth/role/list": plain(A.roleList, "AuthRoleList"),
  "/auth/role/delete": plain(A.roleDelete, "AuthRoleDelete"),
  "/auth/role/grant": plain(A.roleGrantPermission, "AuthRoleGrantPermission"),
  "/auth/role/revoke": plain(A.roleRevokePermission, "AuthRoleRevokePermission"),
  "/lock/lock": plain(LockService.lock, "Lock"),
  "/lock/unlock": plain(LockService.unlock, "Unlock"),
  "/election/campaign": plain(ElectionService.campaign, "Campaign"),
  "/election/proclaim": plain(ElectionService.proclaim, "Proclaim"),
  "/election/leader": row(ElectionService.leader, "LeaderRequest", "LeaderResponse"),
  "/election/observe": row(ElectionService.observe, "LeaderRequest", "LeaderResponse"),
  "/election/resign": plain(ElectionService.resign, "Resign"),
};

/** grpc-gateway's table. */
const HTTP_STATUS: Readonly<Record<GrpcCode, number>> = {
  0: 200,
  1: 499,
  2: 500,
  3: 400,
  4: 504,
  5: 404,
  6: 409,
  7: 403,
  8: 429,
  9: 400,
  10: 409,
  11: 400,
  12: 501,
  13: 500,
  14: 503,
  15: 500,
  16: 401,
};
const JSON_HEADERS = { "content-type": "application/json" } as const;

export interface GatewayOptions {
  readonly methods: readonly RpcMethod[];
  readonly nowMs: () => number;
  /** Puts the User-Agent into each call's context, as the gRPC servers do. */
  readonly keepsUserAgent?: boolean;
  /** Called at the end of each call, as for those over gRPC. */
  readonly observe?: (path: string, code: number, tookMs?: number) => void;
}

export function createGateway(options: GatewayOptions): (request: GatewayRequest) => Promise<GatewayResponse | undefined> {
  const methods = new Map(options.methods.map((m) => [m.path, m]));
  return async (request) => {
    if (request.method === "OPTIONS") return { status: 200, headers: {}, body: "" };
    const asked = decodedPath(request.path);
    const clean = cleanPath(asked);
    if (clean !== asked) return redirect(request.method, clean);
    const path = clean.replace(/^\/v3beta\//, "/v3/");
    if (!path.startsWith("/v3/")) return undefined;
    const found = ROWS[path.slice("/v3".length)];
    if (found === undefined) return failure(GRPC.notFound, "Not Found");
    if (methodOf(request) !== "POST") return failure(GRPC.unimplemented, "Method Not Allowed");
    const method = methods.get(found.codec.path);
    if (method === undefined) return failure(GRPC.unimplemented, `unknown method ${found.codec.path}`);
    return call(options, method, found, request);
  };
}

/** grpc-gateway lets a form name another method. */
function methodOf(request: GatewayRequest): string {
  const form = request.headers["content-type"] === "application/x-www-form-urlencoded";
  return (request.method === "POST" && form ? request.headers["x-http-method-override"] : undefined) ?? request.method;
}

/** Whether the gateway has anything to say about a request: every other one goes on to what is served beside it, its body unread. */
export function isForGateway(method: string, path: string): boolean {
  const asked = decodedPath(path);
  return method === "OPTIONS" || asked.startsWith("/v3") || cleanPath(asked) !== asked;
}

function decodedPath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

/** Without empty parts and dots, as etcd's router wants a path; the gateway's root ends with a slash. */
function cleanPath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  const clean = `/${parts.join("/")}`;
  return clean !== "/" && (path.endsWith("/") || clean === "/v3") ? `${clean}/` : clean;
}

/** A client that reads pages is told in one. */
function redirect(method: string, path: string): GatewayResponse {
  const location = encodeURI(path);
  const page = method === "GET" || method === "HEAD" ? { "content-type": "text/html; charset=utf-8" } : {};
  const body = method === "GET" ? `<a href="${location}">Temporary Redirect</a>.\n\n` : "";
  return { status: 307, headers: { ...page, location }, body };
}

function failure(code: GrpcCode, message: string): GatewayResponse {
  const headers = code === GRPC.unauthenticated ? { ...JSON_HEADERS, "www-authenticate": message } : JSON_HEADERS;
  return { status: HTTP_STATUS[code], headers, body: JSON.stringify({ code, message }) };
}
function failureOf(error: unknown): GatewayResponse {
  if (error instanceof BadRequest) return failure(GRPC.invalidArgument, error.message);
  const status = statusOf(error);
  return failure(status.code, status.message);
}

async function call(options: GatewayOptions, method: RpcMethod, at: Row, request: GatewayRequest): Promise<GatewayResponse> {
  const beganMs = options.nowMs();
  const ended: Ended = (code) => {
    const outcome = code === GRPC.ok && request.signal.aborted ? GRPC.cancelled : code;
    options.observe?.(method.path, outcome, options.nowMs() - beganMs);
  };
  try {
    const context = contextOf(options, request);
    if (method.kind === "bidi") return await streamed(lines(at, conversation(method, context, at, request), ended, encodeSharedLine));
    const text = await textOf(request.body);
    switch (method.kind) {
      case "unary": {
        const bytes = requestBytes(at, text);
        // The timeout response must end the call explicitly, because its timer may fire before the member's clock reaches the deadline.
        const caller = { hasEnded: false };
        const answering = settled(async () => withDeadline(method.handle({ ...context, caller }, bytes), context, options.nowMs), ended);
        const answer = await answering.finally(() => Object.assign(caller, { hasEnded: true }));
        return await unaryResponse(at, answer, request);
      }
      case "serverStream":
        return await streamed(lines(at, method.handle(context, requestBytes(at, text)), ended));
    }
  } catch (error) {
    return failureOf(error);
  }
}

async function unaryResponse(at: Row, answer: Bytes, request: GatewayRequest): Promise<GatewayResponse> {
  const ok = { status: 200, headers: JSON_HEADERS };
  if (answer.length <= JSON_PIECE_BYTES || !supportsStreamingJson(at.response)) return { ...ok, body: toJson(at, answer) };
  const pieces = streamAsJson(at.response, answer);
  if (!("follow" in request.body)) return { ...ok, body: pieces, heldBytes: answer.length };
  // Over a WebSocket a response is one message.
  let body = "";
  for await (const piece of pieces) body += piece;
  return { ...ok, body };
}

/** Called once for each call that began, as for one over gRPC. */
type Ended = (code: GrpcCode) => void;
async function settled<T>(work: () => Promise<T>, ended: Ended): Promise<T> {
  try {
    const result = await work();
    ended(GRPC.ok);
    return result;
  } catch (error) {
    ended(statusOf(error).code);
    throw error;
  }
}

function contextOf(options: GatewayOptions, request: GatewayRequest): CallContext {
  // grpc-gateway turns a header `Grpc-Metadata-NAME` into the metadata NAME. Node joins repeated headers, and etcd reads the first.
  const metadata = (name: string): string | undefined => request.headers[`grpc-metadata-${name}`]?.split(",")[0];
  const token = metadata("token") ?? request.headers["authorization"] ?? metadata("authorization");
  const timeout = request.headers["grpc-timeout"];
  const ms = timeout === undefined ? undefined : timeoutMs(timeout);
  if (timeout !== undefined && ms === undefined) throw new BadRequest(`invalid grpc-timeout: ${timeout}`);
  return {
    signal: request.signal,
    ...(options.keepsUserAgent && { userAgent: request.headers["user-agent"] ?? "" }),
    ...(request.certificateName !== undefined && { certificateName: request.certificateName }),
    ...(metadata("hasleader") === "true" ? { requireLeader: true } : {}),
    ...(token === undefined ? {} : { token }),
    ...(ms === undefined ? {} : { deadlineMonotonicMs: options.nowMs() + ms }),
  };
}

async function withDeadline<T>(work: Soon<T>, context: CallContext, nowMs: () => number): Promise<T> {
  if (context.deadlineMonotonicMs === undefined) return work;
  const left = context.deadlineMonotonicMs - nowMs();
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(DEADLINE), Math.max(0, left));
  });
  const working = Promise.resolve(work);
  try {
    return await Promise.race([left <= 1 ? late : working, late]);
  } finally {
    clearTimeout(timer);
    working.catch(() => {});
  }
}
const DEADLINE = new EtcdError("contextDeadline");

/** What the gateway itself refuses, with its whole text. */
class BadRequest extends Error {
  override readonly name = "BadRequest";
}

/** What a method takes that wants one request: of a live body, its first message. */
function textOf(body: GatewayRequest["body"]): string | Promise<string> {
  if (!("follow" in body)) return Buffer.from(body).toString("utf8");
  return new Promise((resolve) => body.follow({ piece: resolve, ended: () => resolve("") }));
}

/** The first of a body; nothing at all is an empty one. */
function requestBytes(at: Row, text: string): Bytes {
  for (const bytes of requests(at, text)) return bytes;
  return at.codec.request.bytes(messageFromJson(at.request, NOTHING));
}
const NOTHING: JsonValue = new Map();

/** All of a body; BadRequest where one cannot be read. */
function* requests(at: Row, text: string): Generator<Bytes> {
  try {
    for (const value of jsonValues(text)) yield at.codec.request.bytes(messageFromJson(at.request, value));
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    if (error.kind !== "meaning") throw new BadRequest(error.message, { cause: error });
    const { line, column } = lineAndColumn(text, error.offset);
    throw new BadRequest(`proto: (line ${line}:${column}): ${error.message}`, { cause: error });
  }
}
const toJson = (at: Row, bytes: Bytes): string => messageToJson(at.response, at.codec.response.decode(Readers.create(bytes)));

/** Nothing is said before the first answer, whose status is the stream's; a stream that ends without one has no body and no type. */
async function streamed(answers: AsyncGenerator<Line>): Promise<GatewayResponse> {
  const first = await answers.next();
  if (first.done) return { status: 200, headers: {}, body: "" };
  return { status: HTTP_STATUS[first.value.code], headers: JSON_HEADERS, body: behind(first.value, answers) };
}
async function* behind(first: Line, rest: AsyncGenerator<Line>): AsyncGenerator<Bytes> {
  yield first.bytes;
  for await (const { bytes } of rest) yield bytes;
}

interface Line {
  readonly code: GrpcCode;
  /** These are bytes, so that a stalled client does not hold the string as well. */
  readonly bytes: Bytes;
}
function encodeLine(at: Row, answer: Bytes): Bytes {
  // The strings are garbage immediately, and one event may reach hundreds of watchers in the same turn.
  noteGarbage(answer.length);
  return utf8(`{"result":${toJson(at, answer)}}\n`);
}

const SHARED_LINE_BYTES_MIN = 16 * 1024;
let lastSharedLine: WeakRef<{ readonly at: Row; readonly answer: Bytes; readonly line: Bytes }> | undefined;
/** One event reaches all its watchers in the same turn, so equal responses share their line. `answer` must not change afterwards. */
function encodeSharedLine(at: Row, answer: Bytes): Bytes {
  if (answer.length < SHARED_LINE_BYTES_MIN) return encodeLine(at, answer);
  const last = lastSharedLine?.deref();
  if (last?.at === at && equalBytes(last.answer, answer)) return last.line;
  const line = encodeLine(at, answer);
  lastSharedLine = new WeakRef({ at, answer, line });
  return line;
}

/** One answer a line. */
async function* lines(at: Row, answers: AsyncIterable<Bytes>, ended: Ended, encode = encodeLine): AsyncGenerator<Line> {
  // A client that leaves ends this generator where it is.
  let outcome: GrpcCode = GRPC.cancelled;
  try {
    for await (const answer of answers) yield { code: GRPC.ok, bytes: encode(at, answer) };
    outcome = GRPC.ok;
  } catch (error) {
    const { code, message } = statusOf(error);
    outcome = code;
    yield { code, bytes: utf8(`{"error":${JSON.stringify({ code, message })}}\n`) };
  } finally {
    ended(outcome);
  }
}

/** Hands on the requests of a body. What cannot be read ends the requests, not the answers. */
function feed(handlers: RpcStreamHandlers, at: Row, body: GatewayRequest["body"], keep: (bytes: number) => void): void {
  const pieces = new Pieces(at, handlers, "follow" in body ? body.bytesMax : 0);
  const piece = (text: string): void => {
    const before = pieces.keptBytes;
    pieces.piece(text);
    keep(pieces.keptBytes - before);
  };
  if ("follow" in body) body.follow({ piece, ended: () => pieces.ended() });
  else {
    pieces.piece(Buffer.from(body).toString("utf8"));
    pieces.ended();
  }
}
/** Reads values one behind the other; one may come in several pieces. */
class Pieces {
  readonly #at: Row;
  readonly #handlers: RpcStreamHandlers;
  readonly #bytesMax: number;
  /** Since the last piece that ended with a value, and how many values of it were handed on. */
  #kept = "";
  #handed = 0;
  #isOver = false;
  constructor(at: Row, handlers: RpcStreamHandlers, bytesMax: number) {
    this.#at = at;
    this.#handlers = handlers;
    this.#bytesMax = bytesMax;
  }
  get keptBytes(): number {
    return this.#kept.length;
  }
  piece(text: string): void {
    if (this.#isOver) return;
    this.#kept += text;
    let count = 0;
    try {
      for (const request of requests(this.#at, this.#kept)) if (++count > this.#handed) this.#handlers.message(request);
      this.#kept = "";
      this.#handed = 0;
    } catch (error) {
      if (!(error instanceof BadRequest)) throw error;
      this.#handed = Math.max(count, this.#handed);
      const isCut = error.cause instanceof JsonError && error.cause.kind === "end";
      if (!isCut || this.#kept.length > this.#bytesMax) this.ended();
    }
  }
  ended(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#handlers.ended();
  }
}

/** Requests from the body, one JSON value behind the other; answers until the stream or the client ends. */
async function* conversation(
  method: Extract<RpcMethod, { kind: "bidi" }>,
  context: CallContext,
  at: Row,
  request: GatewayRequest,
): AsyncGenerator<Bytes> {
  let keptBytes = 0;
  let backlogBytes = 0;
  const keep = (bytes: number): void => {
    if (over !== undefined) return;
    keptBytes += bytes;
    request.keep?.(bytes);
  };
  const answers: Bytes[] = [];
  let waitingBytes = 0;
  let wake = (): void => {};
  let over: { readonly error: unknown } | undefined;
  const handlers = method.open(context, {
    keep,
    throttle: (bytes) => {
      keep(bytes - backlogBytes);
      backlogBytes = bytes;
    },
    write: (bytes) => {
      answers.push(Buffer.from(bytes));
      waitingBytes += bytes.length;
      keep(bytes.length + BACKLOG_MESSAGE_OVERHEAD_BYTES);
      wake();
      return answers.length < ANSWERS_WAITING_MAX && waitingBytes < ANSWERS_WAITING_BYTES_MAX;
    },
    end: () => {
      over ??= { error: undefined };
      wake();
    },
    fail: (error) => {
      over ??= { error };
      wake();
    },
  });
  const onAbort = (): void => {
    over ??= { error: undefined };
    wake();
  };
  context.signal?.addEventListener("abort", onAbort, { once: true });
  feed(handlers, at, request.body, keep);
  try {
    for (;;) {
      const next = answers.shift();
      if (next !== undefined) {
        yield next;
        waitingBytes -= next.length;
        keep(-next.length - BACKLOG_MESSAGE_OVERHEAD_BYTES);
        if (answers.length === 0) handlers.drained();
      } else if (over !== undefined) {
        if (over.error !== undefined) throw over.error;
        return;
      } else {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    }
  } finally {
    context.signal?.removeEventListener("abort", onAbort);
    over ??= { error: undefined };
    request.keep?.(-keptBytes);
    handlers.closed();
  }
}
/** Answers that a slow reader of the gateway may have waiting before its watchers are paused. */
const ANSWERS_WAITING_MAX = 64;
const ANSWERS_WAITING_BYTES_MAX = 64 * 1024;
