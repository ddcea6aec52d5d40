import http from "node:http";
import https from "node:https";
import net from "node:net";
import type { Duplex, Readable } from "node:stream";
import tls from "node:tls";
import type { Container, GRPCAction, HTTPGetAction, Probe } from "../../../kube/api/index.ts";
import { encodeJson, KUBERNETES_RELEASE } from "../../../kube/meta/index.ts";
import { parseHostAndPort, utf8Text } from "../../../lib/base/index.ts";
import { asNewConnection, forwardStream } from "../../../lib/http/index.ts";
import { type CriApi, CriError } from "../../cri/api/index.ts";
import { CONNECTION_MS_MAX, OUTPUT_BYTES_MAX, REDIRECTS_MAX } from "./limits.ts";
import { FINE, failed, type Outcome, unknown } from "./outcome.ts";

export interface Target {
  readonly cri: CriApi;
  readonly container: Container;
  readonly containerId: string;
  /** The pod's address. */
  readonly ip: string;
}

export type Handler = Pick<Probe, "exec" | "httpGet" | "tcpSocket" | "grpc">;
/**
 * What a probe or a hook asks for, done once. `timeoutSeconds` 0: a command may take as long as it likes. Never rejects: the API takes probes that
 * cannot be carried out, as of a port that has no such name, and an error in a timer would end the node.
 */
export async function runHandler(handler: Handler, target: Target, timeoutSeconds: number): Promise<Outcome> {
  try {
    return await ask(handler, target, timeoutSeconds);
  } catch (error) {
    return unknown((error as Error).message);
  }
}
async function ask(handler: Handler, target: Target, timeoutSeconds: number): Promise<Outcome> {
  if (handler.exec !== undefined) return runCommand(target, handler.exec.command ?? [], timeoutSeconds);
  if (handler.httpGet !== undefined) return getPage(target, handler.httpGet, timeoutSeconds);
  if (handler.tcpSocket !== undefined) {
    const { host, port } = handler.tcpSocket;
    return connectTo(target, hostOf(target, host), portOf(target.container, port), timeoutSeconds);
  }
  if (handler.grpc !== undefined) return askService(target, handler.grpc, timeoutSeconds);
  throw new Error("missing probe handler");
}

async function runCommand({ cri, containerId }: Target, command: readonly string[], timeoutSeconds: number): Promise<Outcome> {
  try {
    const { exitCode, stdout, stderr } = await cri.execSync(containerId, command, timeoutSeconds);
    return exitCode === 0 ? FINE : failed(`${utf8Text(stdout)}${utf8Text(stderr)}`.slice(0, OUTPUT_BYTES_MAX));
  } catch (error) {
    if (error instanceof CriError && error.code === "deadline")
      return failed(`command timed out: ${JSON.stringify(command.join(" "))} timed out after ${timeoutSeconds}s`);
    throw error;
  }
}

/** Errors in the words of a kubelet. */
function portOf({ ports = [] }: Container, port: number | string): number {
  const number = ports.find(({ name }) => name === port)?.containerPort ?? Number(port);
  if (Number.isNaN(number)) throw new Error(`strconv.Atoi: parsing ${encodeJson(port)}: invalid syntax`);
  if (number <= 0 || number > PORT_MAX) throw new Error(`invalid port number: ${number}`);
  return number;
}
const PORT_MAX = 65_535;
function hostOf({ ip }: Target, named: string | undefined): string {
  const host = named || ip;
  if (host === "") throw new Error("the pod has no address");
  return host;
}
const over = (bridge: Duplex, isSecure: boolean): Duplex =>
  isSecure ? tls.connect({ socket: bridge, rejectUnauthorized: false }) : bridge;
const hostText = (host: string): string => (host.includes(":") ? `[${host}]` : host);
/** errno's name. A runtime that connects passes the system's error on as the cause of its own. */
const codeOf = (error: Error): string => ((error.cause ?? error) as NodeJS.ErrnoException).code ?? "";
/** A failed connection in the words of a kubelet, which are those of Go. */
function dialText(error: Error, host: string, port: number): string {
  const words: Readonly<Record<string, string>> = {
    ECONNREFUSED: "connect: connection refused",
    EHOSTUNREACH: "connect: no route to host",
    ENETUNREACH: "connect: network is unreachable",
    ETIMEDOUT: "i/o timeout",
  };
  return `dial tcp ${hostText(host)}:${port}: ${words[codeOf(error)] ?? error.message}`;
}
/** The same for a request, whose time includes the connection. */
const requestText = (error: Error, host: string, port: number): string =>
  codeOf(error) === "ETIMEDOUT"
    ? "context deadline exceeded (Client.Timeout exceeded while awaiting headers)"
    : dialText(error, host, port);
const limitMs = (timeoutSeconds: number): number => (timeoutSeconds === 0 ? CONNECTION_MS_MAX : timeoutSeconds * 1_000);
const lateError = (): Error => Object.assign(new Error("i/o timeout"), { code: "ETIMEDOUT" });

/** How the pod's own address is reached, where the kubelet is in another network; undefined: by a socket, as all other addresses. */
const bridgeTo = ({ cri, ip }: Target, host: string): CriApi["connect"] => (host === ip ? cri.connect : undefined);

/** The runtime has its own limit for connections, which is longer than that of most probes. One that stands too late is closed. */
function inTime(connecting: Promise<Duplex>, ms: number): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => {
        reject(lateError());
        connecting.then(
          (stream) => stream.destroy(),
          () => {},
        );
      },
      Math.max(0, ms),
    );
    connecting.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** The client of gRPC opens sockets by itself, so a port of this process stands for the pod's where that is in another network. */
async function askService(target: Target, { port, service = "" }: GRPCAction, timeoutSeconds: number): Promise<Outcome> {
  // Its library is large, and few pods have such probes.
  const { askHealth } = await import("./grpc.ts");
  const address = `${hostText(hostOf(target, undefined))}:${port}`;
  const connect = bridgeTo(target, target.ip);
  if (connect === undefined) return askHealth(address, service, timeoutSeconds);
  const server = net.createServer((from) => {
    from.on("error", () => {});
    void forwardStream(from, connect(target.ip, port), () => from.destroy());
  });
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen(0, "127.0.0.1", resolve));
  const { port: own } = server.address() as net.AddressInfo;
  return askHealth(address, service, timeoutSeconds, `127.0.0.1:${own}`).finally(() => server.close());
}

async function connectTo(target: Target, host: string, port: number, timeoutSeconds: number): Promise<Outcome> {
  const connect = bridgeTo(target, host);
  if (connect !== undefined) {
    return inTime(connect(host, port), limitMs(timeoutSeconds)).then(
      (stream) => {
        stream.destroy();
        return FINE;
      },
      (error: Error) => failed(dialText(error, host, port)),
    );
  }
  return new Promise((resolve) => {
    const socket = net.connect({ host, port });
    const timer = setTimeout(() => socket.destroy(lateError()), limitMs(timeoutSeconds));
    socket.once("close", () => clearTimeout(timer));
    socket.once("error", (error) => resolve(failed(dialText(error, host, port))));
    socket.once("connect", () => {
      resolve(FINE);
      socket.destroy();
    });
  });
}

async function getPage(target: Target, action: HTTPGetAction, timeoutSeconds: number): Promise<Outcome> {
  const host = hostOf(target, action.host);
  const path = action.path.startsWith("/") ? action.path : `/${action.path}`;
  const untilMs = performance.now() + limitMs(timeoutSeconds);
  const headers: Record<string, string> = { "user-agent": `kube-probe/${KUBERNETES_RELEASE}`, accept: "*/*", connection: "close" };
  for (const { name, value } of action.httpHeaders ?? []) headers[name.toLowerCase()] = value;
  let url = `${action.scheme.toLowerCase()}://${hostText(host)}:${portOf(target.container, action.port)}${path}`;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const answer = await request(target, url, headers, untilMs);
    if (answer instanceof Error) return failed(`Get "${url}": ${answer.message}`);
    const next = redirectOf(answer, url);
    if (next === undefined) return outcomeOf(answer);
    url = next;
  }
  return failed(`Get "${url}": stopped after ${REDIRECTS_MAX} redirects`);
}
interface Answer {
  readonly code: number;
  readonly location: string | undefined;
  readonly body: string;
}
function outcomeOf({ code, body }: Answer): Outcome {
  if (code < 200 || code >= 400) return failed(`HTTP probe failed with statuscode: ${code}`);
  // What another host says is not the container's health.
  return code < 300 ? FINE : { isFine: true, warning: `Probe terminated redirects, Response body: ${body}` };
}
/** Where an answer of the same host leads. */
function redirectOf({ code, location }: Answer, from: string): string | undefined {
  if (code < 300 || code >= 400 || location === undefined || !URL.canParse(location, from)) return undefined;
  const next = new URL(location, from);
  return next.hostname === new URL(from).hostname ? next.href : undefined;
}

/** One request. Errors have the kubelet's text. */
async function request(target: Target, url: string, headers: Readonly<Record<string, string>>, untilMs: number): Promise<Answer | Error> {
  const { host, port } = parseHostAndPort(url);
  const isSecure = new URL(url).protocol === "https:";
  const connect = bridgeTo(target, host);
  const bridge = connect && (await inTime(connect(host, port), untilMs - performance.now()).catch((error: Error) => error));
  if (bridge instanceof Error) return new Error(requestText(bridge, host, port));
  return new Promise((resolve) => {
    // Node takes `createConnection` only where no agent is named.
    const way = bridge === undefined ? { agent: false as const } : { createConnection: () => asNewConnection(over(bridge, isSecure)) };
    // The kubelet's client takes lines without a carriage return.
    const options = { headers, rejectUnauthorized: false, insecureHTTPParser: true, ...way };
    const sent = (isSecure ? https : http).get(url, options, (response) => {
      void beginningOf(response).then((body) => {
        resolve({ code: response.statusCode ?? 0, location: response.headers.location, body });
        response.destroy();
      });
    });
    const timer = setTimeout(() => sent.destroy(lateError()), Math.max(0, untilMs - performance.now()));
    sent.once("close", () => clearTimeout(timer));
    sent.on("error", (error) => resolve(new Error(requestText(error, host, port))));
  });
}
/** The part of a body that warnings may contain. */
async function beginningOf(body: Readable): Promise<string> {
  const parts: Buffer[] = [];
  let length = 0;
  try {
    for await (const part of body as AsyncIterable<Buffer>) {
      parts.push(part);
      length += part.length;
      if (length >= OUTPUT_BYTES_MAX) break;
    }
  } catch {
    // The status is known: what is missing of the text does not matter.
  }
  return utf8Text(Buffer.concat(parts).subarray(0, OUTPUT_BYTES_MAX));
}
