// Tier change: it is too slow for the quick tier.
import { type ChildProcess, spawn } from "node:child_process";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listen } from "../../../src/lib/http/index.ts";
import { TestCa } from "../../kit/certificates.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";
import { until } from "../../kit/until.ts";
import { HELLO } from "../wire/frames.ts";
import { ask, type Client, client, PROTOCOLS } from "./clients.ts";
import { Field } from "./field.ts";

/** More than one socket, one that was inherited, and the end of all of them. */

test("two listeners answer the same; one that is closed ends its connections and leaves the other", async () => {
  const field = await Field.open({ at: [0, 0].map((port) => ({ host: "127.0.0.1", port })) });
  const [one, two] = field.listeners.map(({ port }) => client("HTTP/2", { ...field.trust, port }));
  for (const node of [one, two])
    expect((await ask(node as Client, { method: "POST", path: "/echo", body: "x" })).body.toString()).toBe("x");
  const open = (one as Client).begin({ path: "/echo" });
  await field.listeners[0]?.close();
  expect(await open.end).not.toBe("whole");
  expect((await ask(two as Client, { method: "POST", path: "/echo", body: "y" })).body.toString()).toBe("y");
  two?.close();
  await field.close();
});

test("a port that is taken is said so", async () => {
  const field = await Field.open();
  await expect(Field.open({ at: [{ host: "127.0.0.1", port: field.port }] })).rejects.toMatchObject({ code: "EADDRINUSE" });
  await field.close();
});

test("nothing is made for a port that is taken: masters try it ten times a second", async () => {
  const field = await Field.open();
  const nonsense = { key: "no key", cert: "no certificate", ca: [] };
  const at = [{ host: "127.0.0.1", port: field.port }];
  await expect(listen({ tls: nonsense } as never, at)).rejects.toMatchObject({ code: "EADDRINUSE" });
  await field.close();
  // When a listener cannot be made, its port is free again.
  await expect(listen({ tls: nonsense } as never, at)).rejects.not.toMatchObject({ code: "EADDRINUSE" });
  await expect(listen({ tls: nonsense } as never, at)).rejects.not.toMatchObject({ code: "EADDRINUSE" });
});

const PROGRAM = join(import.meta.dirname, "process.ts");

// A socket has no descriptor on Windows.
test.skipIf(IS_WINDOWS)(
  "an inherited socket is served like its own; closing ends whatever runs on both, and leaves nothing that keeps the process",
  async () => {
    const ca = new TestCa();
    const { keyPem, certPem } = ca.issue("server");
    const before = createServer();
    await new Promise<void>((resolve) => before.listen(0, "127.0.0.1", resolve));
    const child = started(before, [keyPem, certPem, ca.ca.certPem]);
    const lines = linesOf(child);
    await until("it listens", () => lines.length === 1);
    const ports = JSON.parse(lines[0] as string) as readonly number[];
    expect(ports[1]).toBe((before.address() as { readonly port: number }).port);
    // From now on it is the other process alone that listens there.
    await new Promise((resolve) => before.close(resolve));

    const nodes: Client[] = [];
    const ends: Promise<string>[] = [];
    for (const port of ports)
      for (const protocol of PROTOCOLS) {
        const at = { host: "127.0.0.1", port, ca: ca.ca.certPem };
        // An idle connection, one that waits for an answer, one that streams.
        const [idle, waits, streams] = [0, 1, 2].map(() => client(protocol, at)) as [Client, Client, Client];
        nodes.push(idle, waits, streams);
        expect((await ask(idle, { path: "/" })).body.toString()).toBe("here");
        ends.push(waits.begin({ path: "/never", body: "" }).end);
        const stream = streams.begin({ path: "/stream", body: "" });
        await new Promise((resolve) => void stream.down.then((r) => r.once("data", resolve)));
        ends.push(stream.end);
      }
    // One that never says anything, and one that says what is no TLS.
    const silent = connect(ports[0] as number, "127.0.0.1");
    const plain = connect(ports[0] as number, "127.0.0.1");
    for (const socket of [silent, plain]) socket.on("error", () => {});
    plain.write(HELLO.subarray(0, 3));
    await Promise.all([silent, plain].map((s) => new Promise((resolve) => s.once("connect", resolve))));
    const gone = [silent, plain].map((s) => new Promise((resolve) => s.resume().once("close", resolve)));

    child.stdin?.end();
    await until("it has closed", () => lines.length === 2);
    await until("it ends", () => child.exitCode !== null);
    expect(child.exitCode, "nothing keeps it").toBe(0);
    await Promise.all(gone);
    expect((await Promise.all(ends)).filter((end) => end === "whole")).toEqual([]);
    for (const node of nodes) node.close();
    ca.remove();
  },
);

/** A child that gets a copy of the socket, as a parent that watches over several masters hands it on. */
function started(listening: Server, pems: readonly string[]): ChildProcess {
  const { _handle: handle } = listening as unknown as { readonly _handle: { readonly fd: number } };
  return spawn(process.execPath, [PROGRAM], {
    stdio: ["pipe", "pipe", "inherit", handle.fd],
    env: { ...process.env, LISTEN_TLS: JSON.stringify(pems) },
  });
}
function linesOf(child: ChildProcess): readonly string[] {
  const lines: string[] = [];
  let rest = "";
  child.stdout?.on("data", (chunk: Buffer) => {
    const parts = `${rest}${chunk}`.split("\n");
    rest = parts.pop() ?? "";
    lines.push(...parts);
  });
  return lines;
}
