import type { Socket } from "node:net";

/** etcd's members use HTTP/1.1 between their peer ports; ours use HTTP/2. */
const HTTP1 = /^(GET|HEAD|POST|PUT) \S+ HTTP\/1\.[01]\r\n/;
const BYTES_MAX = 4_096;
const OUR_NAME = "User-Agent: trimast\r\n";
const ETCD_PEER_PATH = /^\/(raft|members|version|leases|downgrade)\b/;

export const PEER_PROTOCOL_ADVICE = "Trimast's peers need TCP or HTTP/2 end to end";

/** What an etcd member reveals in requests to its peers. */
export interface EtcdCaller {
  readonly path: string;
  /** "" when the request has no version. */
  readonly version: string;
  /** If false, etcd's members have no such request: it came through a proxy that speaks HTTP/1.1, or from another program. */
  readonly isEtcd: boolean;
}

/** Returns why a connection to a peer cannot work, if the first bytes that it received are a response in HTTP/1. */
export const explainHttp1Response = (firstChunk: Buffer): string | undefined =>
  firstChunk.toString("latin1", 0, "HTTP/1.".length) === "HTTP/1."
    ? `the address responds in HTTP/1, as a proxy or an etcd does: ${PEER_PROTOCOL_ADVICE}`
    : undefined;

/** A server that offers only HTTP/1.1 over TLS ends the handshake with this alert. */
export const explainDialError = ({ code, message }: NodeJS.ErrnoException): string =>
  /no.application.protocol/i.test(`${code} ${message}`) ? `the address does not offer HTTP/2 over TLS: ${PEER_PROTOCOL_ADVICE}` : message;

/** Refuses a request from an etcd member. Returns undefined when it is not such a request, and "ours" when it came from `etcdVersionAt`. */
export function refuseHttp1(socket: Socket, chunk: Buffer): EtcdCaller | "ours" | undefined {
  const head = chunk.toString("latin1", 0, BYTES_MAX);
  if (!HTTP1.test(head)) return undefined;
  const text = "this is a member of a Trimast cluster: an etcd cannot be a member of it\n";
  socket.end(
    `HTTP/1.1 412 Precondition Failed\r\nContent-Type: text/plain\r\nContent-Length: ${text.length}\r\nConnection: close\r\n\r\n${text}`,
  );
  // A proxy may have changed the case of the header's name.
  if (head.toLowerCase().includes(OUR_NAME.toLowerCase())) return "ours";
  const path = head.split(" ", 2)[1] as string;
  return { path, version: /\r\nX-Server-Version: ([\w.+-]{1,40})\r\n/i.exec(head)?.[1] ?? "", isEtcd: ETCD_PEER_PATH.test(path) };
}

/** Returns the version of the etcd that listens at a peer port; undefined when there is none, or no answer in time. */
export function etcdVersionAt(
  socket: Socket,
  { host, timeoutMs }: { readonly host: string; readonly timeoutMs: number },
): Promise<string | undefined> {
  return new Promise((resolve) => {
    let answer = "";
    const done = (): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(/^HTTP\/1\.1 200 [\s\S]*"etcdserver":"([\w.+-]{1,40})"/.exec(answer)?.[1]);
    };
    const timer = setTimeout(done, timeoutMs);
    socket.on("data", (chunk: Buffer) => {
      answer += chunk.toString("latin1");
      // Our own members answer a wrong preface with HTTP/2 frames.
      if (!answer.startsWith("HTTP".slice(0, answer.length)) || answer.length > BYTES_MAX) done();
    });
    for (const event of ["error", "end", "close"]) socket.on(event, done);
    socket.write(`GET /version HTTP/1.1\r\nHost: ${host}\r\n${OUR_NAME}Connection: close\r\n\r\n`);
  });
}
