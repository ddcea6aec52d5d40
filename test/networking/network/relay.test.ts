import { once } from "node:events";
import type { Socket } from "node:net";
import { expect, test } from "vitest";
import { joinSockets } from "../../../src/lib/host/node/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { until } from "../../kit/until.ts";

const LOOPBACK = "127.0.0.1";
const network = machineNetwork();

test("a client that has ended its requests and then disconnects also closes the connection to the server", async () => {
  const accepted: Socket[] = [];
  const listener = await network.listen({ address: LOOPBACK, port: 0 }, (socket) => void accepted.push(socket));
  const pair = async (): Promise<readonly [Socket, Socket]> => {
    const socket = await network.connect({ address: LOOPBACK, port: listener.port });
    return [socket, await until("the connection is accepted", () => accepted.shift())];
  };
  const [client, from] = await pair();
  const [to, server] = await pair();
  joinSockets(from, to);
  client.end("request");
  server.resume();
  await once(server, "end");
  server.write("the first part of an answer");
  await once(client, "data");
  const closed = once(to, "close");
  from.destroy();
  await closed;
  expect(to.destroyed).toBe(true);
  server.destroy();
  listener.close();
});
