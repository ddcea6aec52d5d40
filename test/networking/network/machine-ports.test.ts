import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { machineNetwork, openMachinePort } from "../../../src/networking/network/index.ts";
import { freePorts } from "../../kit/ports.ts";

const network = machineNetwork();
const hasSecond = Object.values(networkInterfaces()).some((links) => links?.some(({ address }) => address === "::1"));
const FAMILIES = ["127.0.0.1", ...(hasSecond ? ["::1"] : [])];

test.each(FAMILIES)("a port of the machine leads into the node's network, for clients at %s", async (client) => {
  let closed: Promise<unknown> | undefined;
  const server = await network.listen({ address: "127.0.0.1", port: 0 }, (socket) => {
    closed = once(socket.resume().end("hello"), "close");
  });
  for (const address of ["127.0.0.1", "0.0.0.0"]) {
    const port = await openMachinePort(network, { address, port: 0 }, { address: "127.0.0.1", port: server.port });
    expect(await text(connect(port.port, client))).toBe("hello");
    // Closing the port resets the connections that are still open.
    await closed;
    port.close();
  }
  server.close();
});

test.each(FAMILIES)("datagrams find their way there and back, for clients at %s", async (client) => {
  const server = await network.bindUdp({ address: "127.0.0.1", port: 0 });
  server.on("message", (bytes, { port, address }) => server.send(`${bytes}!`, port, address));
  const port = await openMachinePort(
    network,
    { address: "0.0.0.0", port: 0 },
    { address: "127.0.0.1", port: server.address().port },
    "udp",
  );
  const socket = createSocket(client.includes(":") ? "udp6" : "udp4");
  socket.send("hello", port.port, client);
  const [answer] = await once(socket, "message");
  expect(String(answer)).toBe("hello!");
  socket.close();
  port.close();
  server.close();
});

test("a port of a program that is down at the moment stays free", async () => {
  const [taken = 0, other = 0] = await freePorts(2);
  const reserving = machineNetwork(() => [taken]);
  const open = (port: number, protocol?: "udp") =>
    openMachinePort(reserving, { address: "127.0.0.1", port }, { address: "127.0.0.1", port: 1 }, protocol);
  await expect(open(taken)).rejects.toMatchObject({ code: "EADDRINUSE", message: "it is a port of this cluster's masters" });
  for (const opened of [await open(other), await open(taken, "udp")]) opened.close();
});
