import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { HELLO_BYTES_MAX, readServerName } from "../../../src/networking/ingress/front/server-name.ts";
import { HttpFront } from "../../../src/networking/ingress/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { missingProgram } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";
import { opened } from "./opened.ts";

/** The first bytes of a real client. */
async function helloTo(servername: string | undefined): Promise<Buffer> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const accepted = once(server, "connection") as Promise<[Socket]>;
  const { port } = server.address() as AddressInfo;
  const client = connect({ host: "127.0.0.1", port, ...(servername === undefined ? {} : { servername }) });
  client.on("error", () => {});
  const [socket] = await accepted;
  const [hello] = (await once(socket, "data")) as [Buffer];
  client.destroy();
  server.close();
  return hello;
}
const record = (part: Buffer): Buffer => Buffer.concat([Buffer.from([22, 3, 1, part.length >> 8, part.length & 255]), part]);

describe("the name that a TLS client asks for", () => {
  test("is known as soon as its first message is whole, in however many records", async () => {
    const hello = await helloTo("a.example");
    for (let length = 0; length < hello.length; length++) expect(readServerName(hello.subarray(0, length)), `${length}`).toBe("more");
    expect(readServerName(hello)).toBe("a.example");
    const message = hello.subarray(5);
    expect(readServerName(Buffer.concat([record(message.subarray(0, 3)), record(message.subarray(3))]))).toBe("a.example");
  });
  test("is not there in what is no such message", async () => {
    expect(readServerName(await helloTo(undefined))).toBeUndefined();
    expect(readServerName(Buffer.from("GET / HTTP/1.1\r\n"))).toBeUndefined();
    const broken = Buffer.from(await helloTo("a.example"));
    broken.fill(255, 43);
    expect(readServerName(broken)).toBeUndefined();
    expect(readServerName(record(Buffer.concat([Buffer.from([1, 255, 255, 255]), Buffer.alloc(HELLO_BYTES_MAX)])))).toBeUndefined();
  });
});

needing(missingProgram("openssl")).describe("certificates of both kinds", () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-certificates-"));
  const make = (name: string, ...kind: readonly string[]) => {
    const [key, cert] = [join(directory, `${name}.key`), join(directory, `${name}.crt`)];
    const files = ["-keyout", key, "-out", cert];
    execFileSync("openssl", ["req", "-x509", "-nodes", "-days", "1", "-subj", `/CN=${name}`, "-newkey", ...kind, ...files], {
      stdio: "pipe",
    });
    return { key: readFileSync(key, "utf8"), cert: readFileSync(cert, "utf8") };
  };
  const front = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
  let port = 0;
  beforeAll(async () => {
    const known = new Map([
      ["rsa", make("rsa", "rsa:2048")],
      ["ec", make("ec", "ec", "-pkeyopt", "ec_paramgen_curve:P-256")],
    ]);
    port = (await opened(front, { route: () => undefined, certificate: (host) => known.get(host) })).https;
  });
  afterAll(() => {
    front.close();
    rmSync(directory, { recursive: true, force: true });
  });
  test.each(["rsa", "ec", "other"])("are shown to a client that asks for %s", async (servername) => {
    const client = connect({ socket: connectTcp(port, "127.0.0.1"), servername, rejectUnauthorized: false });
    await once(client, "secureConnect");
    expect(client.getPeerCertificate().subject.CN).toBe(servername === "other" ? "trimast ingress" : servername);
    client.destroy();
  });
});
