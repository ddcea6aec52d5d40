import { once } from "node:events";
import { Agent, get, type IncomingMessage } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import { openClientPort } from "../../../../src/store/etcd/rpc/index.ts";

/** Begins to drain a port that has one idle HTTP/1.1 connection, while the clock stands still. */
async function drainWithIdleClient(isOnlyMember: boolean) {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const port = await openClientPort({
    endpoint: { kind: "tcp", host: "127.0.0.1", port: 0, secure: false },
    grpc: { take: () => {}, close: () => {} },
    http: (_, response) => void response.end(),
  });
  onTestFinished(async () => {
    vi.useRealTimers();
    agent.destroy();
    await port.close();
  });
  const ask = async () => {
    const response: IncomingMessage = (await once(get({ host: "127.0.0.1", port: port.port, agent }), "response"))[0];
    await response.toArray();
    return response.headers.connection;
  };
  expect(await ask()).toBe("keep-alive");
  return { ask, drained: port.drain({ isOnlyMember }) };
}

test.for([
  { isOnlyMember: false, keptMs: 1_000 },
  { isOnlyMember: true, keptMs: 100 },
])("a draining port keeps an idle connection for $keptMs ms, if isOnlyMember is $isOnlyMember", async ({ isOnlyMember, keptMs }) => {
  const busy = await drainWithIdleClient(isOnlyMember);
  vi.advanceTimersByTime(keptMs - 1);
  expect(await busy.ask()).toBe("close");
  await busy.drained;

  const idle = await drainWithIdleClient(isOnlyMember);
  vi.advanceTimersByTime(keptMs);
  await idle.drained;
  await expect(idle.ask()).rejects.toThrow();
});
