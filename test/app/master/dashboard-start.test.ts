import { expect, test } from "vitest";
import { READY_WAIT_MS_MAX } from "../../../src/app/master/dashboard/limits.js";
import { whenReady } from "../../../src/app/master/dashboard/when-ready.js";
import { MovableClock } from "../../kit/movable-clock.js";

test("at a master that is starting, a token waits for the roles for a limited time, and the owner does not", async () => {
  const clock = new MovableClock();
  let becomeReady = () => {};
  const ready = new Promise<void>((resolve) => (becomeReady = resolve));
  const ask = whenReady({ ready, server: { handle: async () => ({ code: 200 }) } } as never, clock);
  const tooEarly = ask({} as never);
  clock.advance(READY_WAIT_MS_MAX);
  expect([await ask({ identity: {} } as never), await tooEarly]).toMatchObject([{ code: 200 }, { code: 503 }]);
  const inTime = ask({} as never);
  becomeReady();
  expect(await inTime).toEqual({ code: 200 });
});
