import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { heldNetwork, machineNetwork, type NodeNetwork, relayTo } from "../../../src/networking/network/index.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForContainers } from "../../node/containers/machine.ts";

const missing = missingForContainers();
const LOOPBACK = "127.0.0.1";
const echo = (socket: Socket): void => void socket.pipe(socket);

const NETWORKS = [
  { name: "the machine's", open: (_file: string): NodeNetwork => machineNetwork(), skip: undefined },
  { name: "another namespace", open: heldNetwork, skip: missing },
];

describe.each(NETWORKS)("a node's network: $name", ({ open, skip }) => {
  if (lacks(skip)) return test.skip("needs what this machine lacks: the run ends with the reason");
  const directory = mkdtempSync(join(tmpdir(), "trimast-network-"));
  const file = join(directory, "net");
  let network: NodeNetwork;
  beforeAll(() => {
    writeFileSync(file, "");
    if (missing === undefined) execFileSync("unshare", [`--net=${file}`, "ip", "link", "set", "lo", "up"]);
    network = open(file);
  });
  afterAll(() => {
    network.close();
    if (missing === undefined) execFileSync("umount", [file]);
    rmSync(directory, { recursive: true });
  });

  test("connects to what listens in it", async () => {
    const listener = await network.listen({ address: LOOPBACK, port: 0 }, echo);
    const socket = await network.connect({ address: LOOPBACK, port: listener.port });
    socket.end("hello");
    expect(await text(socket)).toBe("hello");
    listener.close();
    await expect(network.connect({ address: LOOPBACK, port: listener.port })).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

  test("says why it cannot listen", async () => {
    const { port, close } = await network.listen({ address: LOOPBACK, port: 0 }, echo);
    await expect(network.listen({ address: LOOPBACK, port }, echo)).rejects.toMatchObject({ code: "EADDRINUSE" });
    await expect(network.listen({ address: "192.0.2.1", port: 0 }, echo)).rejects.toMatchObject({ code: "EADDRNOTAVAIL" });
    close();
  });

  // It changes routes.
  if (open === heldNetwork)
    test("goes on while a connection gets no answer", async () => {
      // Packets for it go nowhere.
      const lost = "192.0.2.9";
      await network.run(["ip", "route", "replace", "192.0.2.0/24", "dev", "lo"]);
      let isSettled = false;
      const settled = (): void => {
        isSettled = true;
      };
      void network.connect({ address: lost, port: 80 }).then(settled, settled);
      const { port, close } = await network.listen({ address: LOOPBACK, port: 0 }, echo);
      const socket = await network.connect({ address: LOOPBACK, port });
      socket.end("hello");
      expect(await text(socket)).toBe("hello");
      expect(isSettled).toBe(false);
      close();
    });

  test("has sockets for datagrams", async () => {
    const [a, b] = await Promise.all([0, 0].map((port) => network.bindUdp({ address: LOOPBACK, port })));
    const received = new Promise((resolve) => b?.once("message", (bytes) => resolve(bytes.toString())));
    a?.send("hello", b?.address().port ?? 0, LOOPBACK);
    expect(await received).toBe("hello");
    a?.close();
    b?.close();
  });

  test("relays pass on both halves of a connection, and refuse more than they may hold", async () => {
    const server = await network.listen({ address: LOOPBACK, port: 0 }, echo);
    const relay = relayTo(() => network.connect({ address: LOOPBACK, port: server.port }), { connectionsMax: 1 });
    const front = await machineNetwork().listen({ address: LOOPBACK, port: 0 }, relay.accept);
    const place = { address: LOOPBACK, port: front.port };
    const socket = await machineNetwork().connect(place);
    socket.write("hel");
    await new Promise((resolve) => socket.once("readable", resolve));
    await expect(machineNetwork().connect(place).then(text)).rejects.toMatchObject({ code: "ECONNRESET" });
    socket.end("lo");
    expect(await text(socket)).toBe("hello");
    for (const open of [front, relay, server]) open.close();
  });
});
