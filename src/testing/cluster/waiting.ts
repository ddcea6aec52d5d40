import type { Clock } from "../../lib/host/index.ts";
import type { TestCluster } from "./types.ts";
import type { VirtualTime } from "./virtual-time.ts";
import { toMilliseconds } from "./world.ts";

/** Without a change of the store, a condition is looked at so often: what it reads may be the test's own. */
const LOOK_MS = 1_000;

const REAL_LOOK_MS = 10;

export interface Waiting {
  nowMs(): number;
  /** Call this before checking the condition. The function that it returns waits until the next check is due, or until `deadlineMs`. */
  next(): (deadlineMs: number) => Promise<void>;
}

/** Checks at the end of each instant in which `version` changed, so that virtual time stops when the condition becomes true. */
export const virtualWaiting = (time: VirtualTime, version: () => number): Waiting => ({
  nowMs: () => time.nowMs,
  next: () => {
    const before = version();
    return (deadlineMs) => time.reach(Math.min(deadlineMs, time.nowMs + LOOK_MS), () => version() !== before);
  },
});

export const realWaiting = (clock: Clock): Waiting => ({
  nowMs: () => clock.monotonicMs(),
  next: () => () => new Promise((resolve) => clock.after(REAL_LOOK_MS, resolve)),
});

export const waitingMethods = (waiting: Waiting): Pick<TestCluster, "until" | "eventually"> => ({
  until: async (probe, within) => waitFor(waiting, probe, toMilliseconds(within)),
  eventually: async (assertions, within) => {
    const holds = async (): Promise<true> => {
      await assertions();
      return true;
    };
    await waitFor(waiting, holds, toMilliseconds(within));
  },
});

async function waitFor<T>(
  { nowMs, next }: Waiting,
  probe: () => T | Promise<T>,
  withinMs: number,
): Promise<Exclude<Awaited<T>, undefined | false>> {
  const deadlineMs = nowMs() + withinMs;
  for (;;) {
    const nextLook = next();
    const look = await attempt(probe);
    if (look.kind === "value" && look.value !== undefined && look.value !== false) {
      return look.value as Exclude<Awaited<T>, undefined | false>;
    }
    if (nowMs() >= deadlineMs) throw tooLate(look, withinMs);
    await nextLook(deadlineMs);
  }
}

type Look<T> = { readonly kind: "value"; readonly value: Awaited<T> } | { readonly kind: "error"; readonly error: unknown };
async function attempt<T>(probe: () => T | Promise<T>): Promise<Look<T>> {
  try {
    return { kind: "value", value: await probe() };
  } catch (error) {
    return { kind: "error", error };
  }
}

/** The probe's own error says most, and a test runner shows its difference: it is kept, with the time before its text. */
function tooLate(look: Look<unknown>, withinMs: number): unknown {
  const waited = `not within ${withinMs / 1_000} s of the cluster's time`;
  if (look.kind === "value") return new Error(`${waited}: the probe returned ${String(look.value)}`);
  const { error } = look;
  if (!(error instanceof Error)) return error;
  const { message, stack } = error;
  error.message = `${waited}: ${message}`;
  // Some reporters, such as that of node:test, print only the stack, which has its own copy of the message.
  if (stack !== undefined) error.stack = stack.replace(message, () => error.message);
  return error;
}
