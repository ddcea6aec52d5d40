import { expect, test } from "vitest";
import { type RestClient, TransportError } from "../../../src/kube/client/index.ts";
import { failure } from "../../../src/kube/meta/index.ts";
import { retryUntilReachable, waitForApiReady } from "../../../src/node/process/api-wait.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";

const server = "https://127.0.0.1:6443";
function apiThat(text: () => Promise<string>) {
  const api = { tries: 0 };
  const asked = (): Promise<string> => {
    api.tries++;
    return text();
  };
  const client = { text: asked } as unknown as RestClient;
  return { api, client };
}

test("a node that starts before its masters waits until they are ready", async () => {
  const clock = new MovableClock();
  let isReady = false;
  const { api, client } = apiThat(() => (isReady ? Promise.resolve("ok") : Promise.reject(new Error("connection refused"))));
  const waiting = waitForApiReady({ client, clock, server, timeoutMs: 10_000 });
  await until("it has asked more than once", () => api.tries > 1);
  isReady = true;
  await waiting;
});

test("it says for how long it waited, and for what", async () => {
  const clock = new MovableClock();
  const { api, client } = apiThat(() => Promise.reject(new Error("connection refused")));
  const waiting = waitForApiReady({ client, clock, server, timeoutMs: 10_000 });
  const refused = expect(waiting).rejects.toThrow(`the API at ${server} was not ready within 10 s: connection refused`);
  await until("it has asked", () => api.tries > 0);
  clock.advance(10_000);
  await refused;
});

test("a stop ends the wait, also one that came before it began", async () => {
  const clock = new MovableClock();
  const { api, client } = apiThat(() => Promise.reject(new Error("connection refused")));
  const signal = AbortSignal.abort();
  await expect(waitForApiReady({ client, clock, server, timeoutMs: 1_000, signal })).rejects.toThrow("stopped while the API was not ready");
  expect(api.tries).toBe(0);
});

test("wrong credentials end the wait at once", async () => {
  const { api, client } = apiThat(() => Promise.reject(failure("Unauthorized", "Unauthorized")));
  await expect(waitForApiReady({ client, clock: new MovableClock(), server, timeoutMs: 10_000 })).rejects.toThrow("Unauthorized");
  expect(api.tries).toBe(1);
});

test("a first request is repeated while no master answers, but not after another failure", async () => {
  const errors = [new TransportError("ECONNREFUSED", "refused"), failure("ServiceUnavailable", "starting"), new Error("no such token")];
  const work = () => Promise.reject(errors.shift());
  await expect(retryUntilReachable({ clock: new MovableClock(), server, timeoutMs: 60_000 }, work)).rejects.toThrow("no such token");
});
