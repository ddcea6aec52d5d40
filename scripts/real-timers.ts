// The libraries are bundled with these in place of the globals, so that a test's fake timers stop only the program under test.
import process from "node:process";
import * as timers from "node:timers";
import { isFakeTimer } from "../src/lib/host/node/fake-timers.ts";

export const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = timers;

type Schedule = (run: (...args: unknown[]) => void, ...args: unknown[]) => void;

/** Jest can replace these two before any module is loaded, and no built-in module has the originals. */
function unlessFake(schedule: Schedule): Schedule {
  return isFakeTimer(schedule) ? (run, ...args) => void Promise.resolve().then(() => run(...args)) : schedule;
}
const nextTick = unlessFake(process.nextTick);
export const queueMicrotask = unlessFake(globalThis.queueMicrotask);

export { nextTick as "process.nextTick" };
