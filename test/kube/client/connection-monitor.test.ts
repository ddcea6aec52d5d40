// Tier change: it is too slow for the quick tier.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ConnectionMonitor } from "../../../src/kube/client/connection-monitor.ts";
import { CONNECTION_CHECK_MS, RESPONSE_CHECK_MS, SILENT_AFTER_CHECKS } from "../../../src/kube/client/limits.ts";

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
  monitor.onConnected(socket as never, { connection: { streamCount: 1, canOpen: true, ping } } as never);
  return { suspicions, server, socket, monitor };
}

test("a quiet watch is suspect only once the server stops answering its PINGs", () => {
  const { suspicions, server } = connected();
  vi.advanceTimersByTime(10 * SILENT_AFTER_CHECKS * CONNECTION_CHECK_MS);
  expect(suspicions).toEqual([]);
  server.answers = false;
  vi.advanceTimersByTime(2 * SILENT_AFTER_CHECKS * CONNECTION_CHECK_MS);
  expect(suspicions[0]).toBe("silent");
});

test("a request that meets a short silence starts one search, and only a replaced leader is a reason to give it up", () => {
  const { suspicions, server, socket, monitor } = connected();
  monitor.onRequestSent();
  vi.advanceTimersByTime(20 * RESPONSE_CHECK_MS);
  monitor.giveUpOverdueConnections();
  expect([suspicions, monitor.hasUnresponsiveConnection]).toEqual([[], false]);
  server.answers = false;
  vi.advanceTimersByTime(6 * RESPONSE_CHECK_MS);
  expect([suspicions, monitor.hasUnresponsiveConnection]).toEqual([["silent"], false]);
  monitor.giveUpOverdueConnections();
  expect(monitor.hasUnresponsiveConnection).toBe(true);
  socket.bytesRead++;
  monitor.giveUpOverdueConnections();
  expect(monitor.hasUnresponsiveConnection).toBe(false);
});

test("a request that has its response causes no PING", () => {
  const { socket, monitor } = connected();
  monitor.onRequestSent();
  monitor.onResponseBegun();
  vi.advanceTimersByTime(5 * RESPONSE_CHECK_MS);
  expect(socket.bytesRead).toBe(0);
});
