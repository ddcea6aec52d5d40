import { expect, test } from "vitest";
import { type StoreWait, untilStoreAnswers } from "../../../src/master/process/api/store-wait.ts";
import { EtcdError, RemoteError } from "../../../src/store/etcd/api/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";

const REFUSED = "No connection established. Last error: Error: connect ECONNREFUSED 127.0.0.1:2379. Resolution note: ";

/** A store that fails with what `fault` returns, or answers. */
function storeThat(fault: () => Error | undefined) {
  const asked = { tries: 0 };
  const range = (): Promise<never> => {
    asked.tries++;
    const error = fault();
    return error === undefined ? Promise.resolve(undefined as never) : Promise.reject(error);
  };
  const said: string[] = [];
  const clock = new MovableClock();
  const wait: StoreWait = {
    etcd: { range },
    clock,
    endpoints: ["http://a:1", "http://b:1"],
    msMax: 20_000,
    waits: (why) => said.push(why),
  };
  return { asked, said, clock, wait };
}

test("an API that starts before its store waits for it, and says once why", async () => {
  let isThere = false;
  const { asked, said, clock, wait } = storeThat(() => (isThere ? undefined : new RemoteError(14, REFUSED)));
  const waiting = untilStoreAnswers(wait);
  await until("it has asked more than twice", () => {
    clock.advance(250);
    return asked.tries > 2;
  });
  isThere = true;
  clock.advance(250);
  await waiting;
  expect(said).toEqual(["connect ECONNREFUSED 127.0.0.1:2379"]);
});

test("it waits for a leader, and takes a refusal for an answer", async () => {
  const faults = [new EtcdError("noLeader"), new EtcdError("userEmpty")];
  const { asked, clock, wait } = storeThat(() => faults.shift());
  const waiting = untilStoreAnswers(wait);
  await until("it has asked", () => asked.tries > 0);
  clock.advance(250);
  await waiting;
  expect(asked.tries).toBe(2);
});

test("it gives up with the addresses, the time and the reason", async () => {
  const { asked, clock, wait } = storeThat(() => new RemoteError(14, REFUSED));
  const refused = expect(untilStoreAnswers(wait)).rejects.toThrow(
    "no store at http://a:1, http://b:1 within 20 s: connect ECONNREFUSED 127.0.0.1:2379",
  );
  await until("it has asked", () => asked.tries > 0);
  clock.advance(20_000);
  await refused;
});
