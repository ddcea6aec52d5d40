import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { HEADER_BYTES, questionType, readName, TYPE } from "../../../src/networking/dns/message/index.ts";

const FAILURE_DELAY_MS = 5_000;
const NO_SUCH_NAME = 3;
/** A silent name takes 150 s to fail, which is longer than any wait of the tests. */
const FILES = {
  "resolv.conf": "nameserver 127.0.0.1\nsearch search.test\noptions timeout:30 attempts:5\n",
  "nsswitch.conf": "hosts: files dns\n",
  hosts: "127.0.0.1 localhost\n127.0.0.1 in-hosts.test\n",
};

/** The only name server of a network and mount namespace. Names that begin with "silent" get no response. */
export class NameServer {
  /** Each name has an IPv4 address, or fails after five seconds. All other names fail immediately. */
  readonly names = new Map<string, string | "slow">();
  /** The names of all queries for IPv4 addresses. */
  readonly queries: string[] = [];
  /** The queries that had arrived when the first slow one failed. */
  queriesAtFirstFailure: readonly string[] | undefined;

  static async start(): Promise<NameServer> {
    execFileSync("ip", ["link", "set", "lo", "up"]);
    for (const [name, text] of Object.entries(FILES)) {
      writeFileSync(name, text);
      execFileSync("mount", ["--bind", name, `/etc/${name}`]);
    }
    // The machine's nscd would resolve names outside these namespaces.
    if (existsSync("/run/nscd")) execFileSync("mount", ["-t", "tmpfs", "none", "/run/nscd"]);
    const server = new NameServer();
    const socket = createSocket("udp4").bind(53, "127.0.0.1");
    socket.on("message", (query, from) => server.#respond(query, (response) => socket.send(response, from.port, from.address)));
    await once(socket, "listening");
    return server;
  }

  #respond(query: Buffer, send: (response: Buffer) => void): void {
    const name = readName(query, HEADER_BYTES)?.text.replace(/\.$/, "") ?? "";
    const isIpv4 = questionType(query) === TYPE.A;
    if (isIpv4) this.queries.push(name);
    if (name.startsWith("silent")) return;
    const address = this.names.get(name);
    const failSlowly = (): void => {
      this.queriesAtFirstFailure ??= [...this.queries];
      send(responseTo(query, NO_SUCH_NAME));
    };
    if (address === undefined) send(responseTo(query, NO_SUCH_NAME));
    else if (address === "slow") setTimeout(failSlowly, FAILURE_DELAY_MS);
    else send(responseTo(query, 0, isIpv4 ? address : undefined));
  }
}

function responseTo(query: Buffer, code: number, address?: string): Buffer {
  const nameTypeClassTtlLength = [0xc0, HEADER_BYTES, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4];
  const record = address === undefined ? [] : [...nameTypeClassTtlLength, ...address.split(".").map(Number)];
  const response = Buffer.concat([query, Buffer.from(record)]);
  response.writeUInt16BE(0x8180 | code, 2);
  response.writeUInt16BE(address === undefined ? 0 : 1, 6);
  return response;
}
