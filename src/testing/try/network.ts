import { connect, type Server, type Socket } from "node:net";
import { joinSockets } from "../../lib/host/node/index.ts";
import { type Child, signalChild, startChild, waitForEnd, whyNotStarted } from "../../lib/host/programs/index.ts";
import { PROCESS_START_TIMEOUT_MS } from "./limits.ts";
import { SearchAbortedError } from "./types.ts";

// Implements `trimast try --isolate`, which gives each test run of the user's controller its own network namespace, so that
// controllers in parallel runs can listen on the same fixed ports. A helper process keeps the namespace alive, and creates
// sockets in it on request.

const HOST = "127.0.0.1";
/**
 * The helper process runs this script in the namespace. It creates sockets and sends them to this process over IPC. A socket belongs to
 * the namespace in which it was created, even if another process uses it. The script exits when its IPC channel closes.
 */
const HELPER_SCRIPT = `const net = require("node:net");
process.on("disconnect", () => process.exit()).on("message", ({ id, verb, port }) => {
  const send = () => process.send({ id }, handle, () => verb === "listen" && handle.close());
  const handle = verb === "listen" ? net.createServer().listen(port, "${HOST}", send) : net.connect(port, "${HOST}", send);
  handle.on("error", ({ code, message }) => process.send({ id, error: { code, message } }));
});`;

interface Reply {
  readonly id: number;
  readonly error?: { readonly code: string; readonly message: string };
}

const isRoot = (): boolean => process.getuid?.() === 0;

/** A network namespace with only a loopback interface. Programs in it can reach selected ports on the host's loopback interface. */
export class NetworkNamespace {
  readonly #helper: Child;
  readonly #pendingRequests = new Map<number, (result: Error | Server | Socket) => void>();
  readonly #servers = new Map<number, Promise<Server>>();
  readonly #sockets = new Set<Socket>();
  #nextRequestId = 0;
  #failure: Error | undefined;

  constructor() {
    const user = isRoot() ? [] : ["--user", "--map-root-user"];
    const args = [...user, "--net", "sh", "-c", 'ip link set lo up && exec "$0" -e "$1"', process.execPath, HELPER_SCRIPT];
    this.#helper = startChild("unshare", args, { stdio: ["ignore", "ignore", "pipe", "ipc"], detached: true });
    let exitReason = "the namespace's helper process exited";
    this.#helper.stderr?.setEncoding("utf8").once("data", (text: string) => {
      exitReason = text.trim();
    });
    this.#helper.once("error", (error) => this.#fail(whyNotStarted("unshare", error)));
    this.#helper.once("close", () => this.#fail(exitReason));
    this.#helper.on("message", ({ id, error }: Reply, handle) => {
      const settle = this.#pendingRequests.get(id);
      if (error === undefined && handle) settle?.(handle as Server | Socket);
      else settle?.(Object.assign(new Error("connection closed"), error));
    });
  }

  /**
   * Listens on the given ports in the namespace, and relays each connection to the same port on the host. Returns the command prefix
   * that runs a command in the namespace. Rejects if the namespace cannot be created.
   */
  async prepareCommandPrefix(ports: readonly number[]): Promise<readonly string[]> {
    for (const port of ports) {
      const server = this.#servers.get(port) ?? this.#listenAndRelay(port);
      this.#servers.set(port, server);
      await server;
    }
    return ["nsenter", `--target=${this.#helper.pid}`, "--net", ...(isRoot() ? [] : ["--user", "--preserve-credentials"]), "--"];
  }

  /** Connects to a port in the namespace. */
  async dial(port: number): Promise<Socket> {
    return this.#track(await this.#requestHandle<Socket>("connect", port));
  }

  async close(): Promise<void> {
    signalChild(this.#helper, "SIGKILL");
    for (const server of await Promise.allSettled(this.#servers.values())) if (server.status === "fulfilled") server.value.close();
    for (const socket of this.#sockets) socket.destroy();
    await waitForEnd(this.#helper);
  }

  async #listenAndRelay(port: number): Promise<Server> {
    const server = await this.#requestHandle<Server>("listen", port);
    return server.on("connection", (inner) => this.#relay(inner, port));
  }

  #requestHandle<Handle extends Server | Socket>(verb: "listen" | "connect", port: number): Promise<Handle> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) return reject(this.#failure);
      const id = this.#nextRequestId++;
      // The first request also waits for the helper process to start.
      const timer = setTimeout(() => this.#fail("the namespace's helper process does not respond"), PROCESS_START_TIMEOUT_MS);
      this.#pendingRequests.set(id, (result) => {
        clearTimeout(timer);
        this.#pendingRequests.delete(id);
        if (result instanceof Error) reject(result);
        else resolve(result as Handle);
      });
      if (this.#helper.connected) this.#helper.send({ id, verb, port }, () => {});
    });
  }

  #fail(reason: string): void {
    const fix = "install unshare, nsenter and ip, and use root or user namespaces; or omit --isolate and let the program choose free ports";
    this.#failure ??= new SearchAbortedError("invalid input", `--isolate cannot use a network namespace: ${reason}`, fix);
    for (const settle of this.#pendingRequests.values()) settle(this.#failure);
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.setNoDelay().once("close", () => this.#sockets.delete(socket));
  }

  #relay(inner: Socket, port: number): void {
    joinSockets(this.#track(inner), this.#track(connect(port, HOST)));
  }
}
