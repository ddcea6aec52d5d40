import { connect, createServer, type Socket } from "node:net";
import { parseGoDuration } from "../../cluster/settings/index.ts";
import { addressOf, endpointOf, type Log } from "../../lib/host/index.ts";
import { IPV4_WILDCARD, joinSockets } from "../../lib/host/node/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { clientEndpoints } from "./client-records.ts";
import { commandFlags } from "./command-flags.ts";
import { etcdLog } from "./log.ts";
import { serviceManager } from "./service-manager.ts";
import { logIpv4Only } from "./wildcards.ts";

export const FLAGS = {
  "listen-addr": "string",
  endpoints: "string",
  "retry-delay": "duration",
  "discovery-srv": "string",
  "discovery-srv-name": "string",
  "insecure-discovery": "bool",
  "trusted-ca-file": "string",
} as const;

const CONNECTIONS_MAX = 10_000;
const CONNECT_MS_MAX = 5_000;

/** `etcd gateway start`: hands connections on to members, as they are. */
export async function run(args: readonly string[]): Promise<void> {
  const manager = serviceManager();
  const flags = commandFlags("gateway", args, FLAGS);
  const log = etcdLog(new Map());
  const listen = endpointOf(flags.get("listen-addr") ?? "127.0.0.1:23790");
  const endpoints = (await clientEndpoints(flags, log)).map((url) => ({ url, endpoint: endpointOf(url), awayUntilMs: 0 }));
  if (endpoints.length === 0) throw new OperationError("wrongValue", "no endpoints found", { fix: "--endpoints 127.0.0.1:2379" });
  const itself = endpoints.find(({ endpoint }) => JSON.stringify(addressOf(endpoint)) === JSON.stringify(addressOf(listen)));
  if (itself !== undefined)
    throw new OperationError("wrongValue", `the endpoint ${itself.url} is the address of the gateway`, {
      fix: "--listen-addr 127.0.0.1:23790",
    });
  const members = new Members(endpoints, { retryMs: parseGoDuration(flags.get("retry-delay") ?? "1m"), log });
  // What a client sends while its member is being found waits in the socket.
  const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (client) => void join(client, members));
  server.maxConnections = CONNECTIONS_MAX;
  await new Promise<void>((resolve, reject) => {
    server.once("error", (error) => reject(new OperationError("cannotListen", error.message, { fix: "--listen-addr 127.0.0.1:23790" })));
    server.listen(addressOf(listen), resolve);
  });
  if (listen.kind === "tcp" && listen.host === IPV4_WILDCARD) logIpv4Only(listen.port, log);
  log.info("ready to proxy client requests", { endpoints: endpoints.map(({ url }) => url).join() });
  manager?.("READY=1");
  return new Promise(() => {});
}

interface Member {
  readonly url: string;
  readonly endpoint: ReturnType<typeof endpointOf>;
  awayUntilMs: number;
}
class Members {
  readonly #all: readonly Member[];
  readonly #options: { readonly retryMs: number; readonly log: Log };
  #next = 0;
  constructor(all: readonly Member[], options: { readonly retryMs: number; readonly log: Log }) {
    this.#all = all;
    this.#options = options;
  }

  /** In turn; those that were away a moment ago come last. Undefined when none can be reached. */
  async connect(): Promise<Socket | undefined> {
    const start = this.#next++;
    const inTurn = this.#all.map((_, i) => this.#all[(start + i) % this.#all.length] as Member);
    const now = performance.now();
    const isAway = (member: Member): boolean => member.awayUntilMs > now;
    for (const member of [...inTurn.filter((m) => !isAway(m)), ...inTurn.filter(isAway)]) {
      const socket = await open(member).catch((error: Error) => {
        member.awayUntilMs = now + this.#options.retryMs;
        this.#options.log.warn("deactivated endpoint", { address: member.url, error: error.message });
      });
      if (socket) return socket;
    }
    return undefined;
  }
}

function open({ endpoint }: Member): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...addressOf(endpoint), noDelay: true, allowHalfOpen: true });
    const timer = setTimeout(() => socket.destroy(new Error("no connection in time")), CONNECT_MS_MAX);
    socket.once("error", reject);
    socket.once("close", () => clearTimeout(timer));
    socket.once("connect", () => {
      clearTimeout(timer);
      resolve(socket);
    });
  });
}

async function join(client: Socket, members: Members): Promise<void> {
  client.on("error", () => client.destroy());
  const member = await members.connect();
  if (member === undefined) client.destroy();
  else joinSockets(client, member);
}
