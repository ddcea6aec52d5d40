import { afterEach, beforeEach, vi } from "vitest";
import { CLOCK } from "../../../../src/store/etcd/rpc/client/connection.ts";

/** Enables Vitest's fake timers for each test, and returns the client's clock, which follows them. */
export function fakeTime(): typeof CLOCK {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
  afterEach(() => void vi.useRealTimers());
  return CLOCK;
}
