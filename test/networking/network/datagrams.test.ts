import type { Socket } from "node:dgram";
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { relayDatagrams } from "../../../src/networking/network/datagrams.ts";
import { settle } from "../../kube/client/manual-clock.ts";

const CLIENTS_MAX = 1_024;
class FakeSocket extends EventEmitter {
  isClosed = false;
  address(): { readonly port: number } {
    return { port: 53 };
  }
  send(): void {}
  close(): void {
    this.isClosed = true;
  }
}

test("the client that was silent longest makes room for a new one", async () => {
  const sockets: FakeSocket[] = [];
  const bindUdp = async (): Promise<Socket> => {
    const socket = new FakeSocket();
    sockets.push(socket);
    return socket as unknown as Socket;
  };
  const place = { address: "127.0.0.1", port: 53 };
  const relay = await relayDatagrams(place, { from: { bindUdp }, to: { bindUdp }, choose: () => place });
  const [front, ...none] = sockets;
  expect(none).toEqual([]);
  const receive = (port: number): unknown => front?.emit("message", Buffer.from("?"), { address: "127.0.0.1", port });
  for (let port = 1; port <= CLIENTS_MAX; port++) receive(port);
  receive(1);
  receive(CLIENTS_MAX + 1);
  await settle();
  expect(sockets.flatMap(({ isClosed }, i) => (isClosed ? [i] : []))).toEqual([2]);
  relay.close();
});
