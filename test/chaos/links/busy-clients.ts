// Correct clients that do not slow down during an outage. They use grpc-js and node:http2 directly, so that no retry hides an error.
import { type ClientHttp2Session, connect, constants } from "node:http2";
import {
  type ClientDuplexStream,
  credentials,
  loadPackageDefinition,
  type ServiceClientConstructor,
  type ServiceError,
  status,
} from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { accessOf, CONFIG_MAPS } from "../sick/clients.ts";
import type { Subject } from "../sick/subject.ts";

export const SERVED = "served";
/** Administrators are exempt from flow control, so the API's clients act as this user. */
export const USER = "busy";
const LEASE_TTL_SECONDS = 20;
const KEY = Buffer.from("busy");

type Report = (outcome: string) => void;
export interface BusyClient {
  readonly perSecond: number;
  send(report: Report): void;
}
export interface BusyClients {
  readonly clients: Readonly<Record<string, BusyClient>>;
  close(): void;
}

const describeError = ({ code, details }: ServiceError): string =>
  details.startsWith("etcdserver:") ? `${status[code]} ${details}` : status[code];

/** All calls and streams share one connection, so a guard that closes it shows at the watch. */
export async function storeClients(url: string): Promise<BusyClients> {
  const { etcdserverpb } = loadPackageDefinition(loadSync("etcd/rpc.proto", { includeDirs: ["proto"], longs: String, defaults: true }));
  const { KV, Watch, Lease } = etcdserverpb as Record<"KV" | "Watch" | "Lease", ServiceClientConstructor>;
  const target = [new URL(url).host, credentials.createInsecure()] as const;
  const kv = new KV(...target, { "grpc.enable_http_proxy": 0 });
  const shared = { channelOverride: kv.getChannel() };
  const [watches, leases] = [new Watch(...target, shared), new Lease(...target, shared)];
  const lease = { ID: String(Date.now()) };
  await new Promise((resolve, reject) =>
    leases["LeaseGrant"]?.({ ...lease, TTL: LEASE_TTL_SECONDS }, (error: unknown) => (error ? reject(error) : resolve(undefined))),
  );
  const calls = (method: string, perSecond: number, timeoutMs = Number.POSITIVE_INFINITY): BusyClient => ({
    perSecond,
    send: (report) =>
      kv[method]?.({ key: KEY }, { deadline: Date.now() + timeoutMs }, (error: ServiceError | null) =>
        report(error ? describeError(error) : SERVED),
      ),
  });
  const watch = reopening<{ readonly events: readonly unknown[] }>(
    () => {
      const stream = watches["Watch"]?.();
      stream.write({ createRequest: { key: KEY } });
      return stream;
    },
    ({ events }) => (events.length > 0 ? SERVED : "created"),
  );
  const renewals = reopening<{ readonly TTL: string }>(
    () => leases["LeaseKeepAlive"]?.(),
    ({ TTL }) => (Number(TTL) > 0 ? SERVED : "expired"),
  );
  const clients: BusyClients["clients"] = {
    "store reads, 50 ms": calls("Range", 150, 50),
    "store reads, 1 s": calls("Range", 100, 1_000),
    "store reads, no deadline": calls("Range", 20),
    "store writes, 1 s": calls("Put", 50, 1_000),
    "store writes, no deadline": calls("Put", 20),
    "store watch": { perSecond: 1, send: watch },
    "store lease": { perSecond: 2, send: (report) => renewals(report).write(lease) },
  };
  return { clients, close: () => kv.close() };
}

/** Returns a function that gives the open stream, and opens a new one after the last has ended. */
function reopening<Response>(open: () => ClientDuplexStream<object, Response>, describe: (response: Response) => string) {
  let stream: ClientDuplexStream<object, Response> | undefined;
  return (report: Report): ClientDuplexStream<object, Response> => {
    stream ??= open()
      .on("data", (response: Response) => report(describe(response)))
      .on("error", (error: ServiceError) => report(describeError(error)))
      .on("status", () => {
        stream = undefined;
      });
    return stream;
  };
}

export function apiClients(subject: Subject, url: string): BusyClients {
  const { ca, cert, key, token } = accessOf(subject);
  const identity = { "impersonate-user": USER, ...(token && { authorization: `Bearer ${token()}` }) };
  const sessions = new Map<string, ClientHttp2Session>();
  const open = (connection: string, headers: Readonly<Record<string, string>>) => {
    let session = sessions.get(connection);
    if (session === undefined || session.closed || session.destroyed) session = connect(url, { ca, cert, key }).on("error", () => {});
    sessions.set(connection, session);
    return session.request({ ...identity, ...headers }).on("error", () => {});
  };
  const calls = (method: "GET" | "PATCH", perSecond: number, timeoutMs?: number): BusyClient => ({
    perSecond,
    send: (report) => {
      const headers = { ":method": method, ":path": `${CONFIG_MAPS}/beat`, "content-type": "application/merge-patch+json" };
      // Patient requests would use up all streams of a connection that they share.
      const stream = open(timeoutMs === undefined ? method : "shared", headers);
      let outcome: string | undefined;
      const giveUp = (): void => {
        outcome ??= "given up";
        stream.close(constants.NGHTTP2_CANCEL);
      };
      // A client that runs late first reads the responses that have arrived. Otherwise they would cross its resets: see the README.
      if (timeoutMs !== undefined) setTimeout(() => setImmediate(giveUp), timeoutMs);
      stream.on("response", ({ ":status": code }) => (outcome ??= code === 200 ? SERVED : `HTTP ${code}`));
      stream.on("close", () => report(outcome ?? `reset ${stream.rstCode}`)).resume();
      if (method === "PATCH") stream.end(JSON.stringify({ data: { at: String(Date.now()) } }));
    },
  });
  let isWatching = false;
  const watch = (report: Report): void => {
    if (isWatching) return;
    isWatching = true;
    const stream = open("shared", { ":path": `${CONFIG_MAPS}?watch=1&resourceVersion=0` });
    stream.on("response", ({ ":status": code }) => report(code === 200 ? "created" : `HTTP ${code}`));
    stream.on("data", (chunk) => chunk.includes('"MODIFIED"') && report(SERVED));
    stream.on("close", () => {
      isWatching = false;
      report(stream.rstCode === constants.NGHTTP2_NO_ERROR ? "ended" : `reset ${stream.rstCode}`);
    });
  };
  const clients: BusyClients["clients"] = {
    "API reads, 500 ms": calls("GET", 130, 500),
    "API reads, no deadline": calls("GET", 20),
    "API writes, 1 s": calls("PATCH", 10, 1_000),
    "API writes, no deadline": calls("PATCH", 2),
    "API watch": { perSecond: 1, send: watch },
  };
  const close = (): void => {
    for (const session of sessions.values()) session.destroy();
  };
  return { clients, close };
}
