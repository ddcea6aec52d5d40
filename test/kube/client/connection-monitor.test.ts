// Tier change: it is too slow for the quick tier.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ConnectionMonitor } from "../../../src/kube/client/connection-monitor.ts";
import { CONNECTION_CHECK_MS, RESPONSE_CHECK_MS, SILENT_AFTER_CHECKS, SLOW_CONNECTION_MS } from "../../../src/kube/client/limits.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function connected() {
  const suspicions: string[] = [];
  const server = { answers: true };
  const socket = { bytesRead: 0, bytesWritten: 0, once: () => {} };
  const ping = (): void => {
    if (server.answers) socket.bytesRead++;
  };
  const servers = { onChosen: () => ({ stop: () => {} }) };
  const monitor = new ConnectionMonitor({ server: "a", servers, reportSuspect: (reason) => suspicions.push(reason) });
  monitor.add(socket as never);
  const session = { connection: { streamCount: 1, canOpen: true, ping } } as never;
  monitor.onConnected(socket as never, session);
  const respondAs = (master: string | undefined) => monitor.awaitResponse(session, Promise.resolve({ header: () => master } as never));
  const keepWaiting = (response = new Promise(() => {})) => monitor.awaitResponse(session, response as never);
  return { suspicions, server, socket, monitor, respondAs, keepWaiting };
}

test("a quiet watch is suspect only once the server stops answering its PINGs", () => {
  const { suspicions, server } = connected();
  vi.advanceTimersByTime(10 * SILENT_AFTER_CHECKS * CONNECTION_CHECK_MS);
  expect(suspicions).toEqual([]);
  server.answers = false;
  vi.advanceTimersByTime(2 * SILENT_AFTER_CHECKS * CONNECTION_CHECK_MS);
  expect(suspicions[0]).toBe("silent");
});

test("a short silence starts one search, and the connection is given up only if it leads to a replaced leader", async () => {
  const { suspicions, server, monitor, respondAs, keepWaiting } = connected();
  await respondAs("m1");
  void keepWaiting();
  vi.advanceTimersByTime(20 * RESPONSE_CHECK_MS);
  monitor.giveUpOverdueConnections("m1");
  expect([suspicions, monitor.hasUnresponsiveConnection]).toEqual([[], false]);
  server.answers = false;
  vi.advanceTimersByTime(6 * RESPONSE_CHECK_MS);
  for (const other of [undefined, "m2"]) monitor.giveUpOverdueConnections(other);
  expect([suspicions, monitor.hasUnresponsiveConnection]).toEqual([["silent"], false]);
  monitor.giveUpOverdueConnections("m1");
  expect(monitor.hasUnresponsiveConnection).toBe(true);
});

test.each([
  ["m1", ["silent"]],
  [undefined, []],
])("on a slow link to the master %s, the searches are %j", async (master, expected) => {
  const { suspicions, server, socket, respondAs, keepWaiting } = connected();
  await respondAs(master);
  void keepWaiting();
  server.answers = false;
  for (let i = 0; i < 10; i++, socket.bytesRead++) vi.advanceTimersByTime(5 * RESPONSE_CHECK_MS);
  expect(suspicions).toEqual(expected);
});

test("a request that has its response causes no PING", async () => {
  const { socket, respondAs } = connected();
  await respondAs("m1");
  vi.advanceTimersByTime(5 * RESPONSE_CHECK_MS);
  expect(socket.bytesRead).toBe(0);
});

test("a stall that is long past does not delay the next search", async () => {
  const { suspicions, server, socket, respondAs, keepWaiting } = connected();
  await respondAs("m1");
  const stalled = Promise.withResolvers();
  const response = keepWaiting(stalled.promise);
  server.answers = false;
  vi.advanceTimersByTime(5 * RESPONSE_CHECK_MS);
  server.answers = true;
  socket.bytesRead++;
  stalled.resolve("refused");
  await response;
  vi.advanceTimersByTime(2 * SLOW_CONNECTION_MS);
  server.answers = false;
  void keepWaiting();
  vi.advanceTimersByTime(3 * RESPONSE_CHECK_MS);
  expect(suspicions).toEqual(["silent", "silent"]);
});

test("a request whose caller gives up at a frozen leader does not delay the failover of the next one", async () => {
  const { server, monitor, respondAs, keepWaiting } = connected();
  await respondAs("m1");
  server.answers = false;
  const abandoned = Promise.withResolvers();
  const response = keepWaiting(abandoned.promise);
  vi.advanceTimersByTime(3 * RESPONSE_CHECK_MS);
  abandoned.reject(new Error("the deadline has passed"));
  await expect(response).rejects.toThrow("deadline");
  vi.advanceTimersByTime(RESPONSE_CHECK_MS);
  void keepWaiting();
  vi.advanceTimersByTime(3 * RESPONSE_CHECK_MS);
  monitor.giveUpOverdueConnections("m1");
  expect(monitor.hasUnresponsiveConnection).toBe(true);
});
