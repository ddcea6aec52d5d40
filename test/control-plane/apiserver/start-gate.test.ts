import { expect, test } from "vitest";
import type { ApiRequest, ApiResponse } from "../../../src/control-plane/apiserver/index.js";
import { StartGate } from "../../../src/control-plane/apiserver/start-gate.js";
import { createNodeClock } from "../../../src/lib/host/node/index.js";

const HOUR_MS = 3_600_000;
const HANDLED = { code: 200 } as ApiResponse;

/** A server that never becomes ready. */
function starting() {
  const state = { isSick: false, answer: () => {} };
  const answering = new Promise<void>((resolve) => (state.answer = resolve));
  const options = { clock: createNodeClock(), isSick: () => state.isSick, probesWaitMs: HOUR_MS };
  const gate = new StartGate(options, { answering, ready: new Promise(() => {}) });
  const send = (url: string) => gate.pass({ method: "GET", url, header: () => undefined } as unknown as ApiRequest, async () => HANDLED);
  return { state, send };
}
const refusal = { code: 503, headers: expect.toSatisfy((headers) => headers.get("retry-after") === "1") };

test("a request waits for the cache", async () => {
  const { state, send } = starting();
  const response = send("/api/v1/pods");
  state.answer();
  expect(await response).toBe(HANDLED);
});

test.each([
  ["/api/v1/pods", expect.objectContaining(refusal)],
  ["/version", expect.objectContaining(refusal)],
  ["/readyz?verbose", HANDLED],
])("%s waits no longer once the master is sick, and does not begin to", async (url, expected) => {
  const { state, send } = starting();
  const waiting = send(url);
  state.isSick = true;
  expect([await waiting, await send(url)]).toEqual([expected, expected]);
});

test("a sick master serves what its cache has, while pods still load", async () => {
  const { state, send } = starting();
  state.answer();
  await send("/api/v1/secrets");
  state.isSick = true;
  expect(await send("/api/v1/secrets")).toBe(HANDLED);
});
