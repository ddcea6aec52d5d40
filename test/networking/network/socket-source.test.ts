import type { Socket } from "node:dgram";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { SocketSource } from "../../../src/networking/network/socket-source.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForContainers } from "../../node/containers/machine.ts";

const ANY = { address: "127.0.0.1", port: 0 };

test.skipIf(lacks(missingForContainers()))(
  "requests to a program that ends are refused, and the next one makes sockets again",
  async () => {
    // Without a program that enters another network it stays in this one.
    const source = new SocketSource(["env"]);
    const open = async (): Promise<number> => {
      const { port, handle } = await source.make("udp", ANY);
      (handle as Socket).close();
      return port;
    };
    expect(await open()).toBeGreaterThan(0);
    source.close();
    const results: Promise<PromiseSettledResult<number>[]>[] = [];
    // The program may take its time to end.
    let isBack = false;
    const note = (pair: PromiseSettledResult<number>[]): typeof pair => {
      isBack ||= pair.every(({ status }) => status === "fulfilled");
      return pair;
    };
    for (let turn = 0; turn < 200 || !isBack; turn++) {
      results.push(Promise.allSettled([open(), open()]).then(note));
      await setImmediate();
    }
    const settled = (await Promise.all(results)).flat();
    expect(settled[0]?.status).toBe("rejected");
    // On a busy machine the loop can fill the queue of requests, so its last one may be refused.
    expect(await open()).toBeGreaterThan(0);
    source.close();
  },
);
