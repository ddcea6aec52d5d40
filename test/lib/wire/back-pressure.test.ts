// Tier change: it is too slow for the quick tier.
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { HTTP2_LIMITS } from "../../../src/lib/wire/http2/index.ts";
import { ConnectionMemoryBudget, ResponseQueue, ThreadTotals } from "../../../src/lib/wire/socket/index.ts";
import { MEMORY_POLL_MS, MEMORY_WAIT_MS_MAX, STALLED_MS_MAX } from "../../../src/lib/wire/socket/limits.ts";
import { END_HEADERS, frame, Recorder, request, requestHead, settings, TYPE, uint32 } from "./frames.ts";

const MB = 1024 * 1024;
afterEach(() => void vi.useRealTimers());

function holderOf(memory: ConnectionMemoryBudget, heldBytes: number) {
  const holder = { heldBytes, sentBytes: 0, lastReportedBytes: 0, disconnect: vi.fn() };
  memory.add(holder);
  memory.updateUsage(holder);
  return holder;
}

describe("a paced connection", () => {
  test("frames a large response in bursts although the windows are wide, and sends small ones between them", () => {
    const peer = new Recorder().greeted();
    peer.connection.pace({ socketBytes: () => 0, whenRoom: (update) => update() });
    peer.receive(
      settings([4, 1 << 30]),
      frame(TYPE.window, 0, 0, uint32(1 << 30)),
      request(1, "/a/b", Buffer.from("x")),
      request(3, "/a/b", Buffer.from("x")),
    );
    const response = Buffer.alloc(8 * MB, "0123456");
    const sent = (id: number): Buffer[] => peer.output().flatMap((f) => (f.type === TYPE.data && f.streamId === id ? [f.payload] : []));
    expect(peer.connection.sendData(peer.stream(1), Buffer.alloc(0), response, true)).toBe(false);
    expect(peer.connection.sendData(peer.stream(3), Buffer.alloc(0), Buffer.from("small"), true)).toBe(true);
    const bursts = [Buffer.concat(sent(1))];
    while (peer.connection.isBurstOver) {
      peer.connection.nextBurst();
      bursts.push(Buffer.concat(sent(1)));
    }
    expect(Math.max(...bursts.map((burst) => burst.length))).toBeLessThanOrEqual(2 * HTTP2_LIMITS.BURST_BYTES);
    expect(Buffer.concat(bursts).equals(response)).toBe(true);
  });

  test("withholds an upload's window update until there is memory", () => {
    const peer = new Recorder().greeted();
    const waiting: (() => void)[] = [];
    peer.connection.pace({ socketBytes: () => 0, whenRoom: (update) => void waiting.push(update) });
    peer.receive(frame(TYPE.headers, END_HEADERS, 1, requestHead("/a/b")));
    for (let i = 0; i < 64; i++) peer.receive(frame(TYPE.data, 0, 1, Buffer.alloc(MB / 64)));
    expect([peer.output(), waiting.length]).toEqual([[], 1]);
    waiting[0]?.();
    expect(peer.output().map((f) => [f.type, f.streamId, f.payload.readUInt32BE(0)])).toEqual([[TYPE.window, 1, MB]]);
  });
});

describe("large responses", () => {
  function blocked() {
    vi.useFakeTimers();
    const memory = new ConnectionMemoryBudget(100 * MB);
    const [holder, small, begun] = [holderOf(memory, 30 * MB), holderOf(memory, 1_000), vi.fn()];
    const queue = new ResponseQueue(memory);
    const caller = { hasEnded: false };
    // A quarter of the limit admits two of these.
    for (let i = 0; i < 3; i++) void queue.enter(15 * MB, caller).then(begun);
    return { memory, holder, small, begun, queue, caller };
  }

  test("wait until earlier ones are read, and then are admitted by their bytes", async () => {
    const { holder, begun, queue } = blocked();
    await vi.advanceTimersByTimeAsync(STALLED_MS_MAX / 2);
    expect(begun).not.toHaveBeenCalled();
    holder.heldBytes = 0;
    await vi.advanceTimersByTimeAsync(MEMORY_POLL_MS);
    expect(begun).toHaveBeenCalledTimes(2);
    queue.adjust(-15 * MB);
    expect([queue.length, vi.getTimerCount()]).toEqual([0, 0]);
  });

  test("take the memory of a stalled reader", async () => {
    const { holder, small, begun } = blocked();
    await vi.advanceTimersByTimeAsync(STALLED_MS_MAX + MEMORY_POLL_MS);
    expect([holder.disconnect, small.disconnect, begun].map((f) => f.mock.calls.length)).toEqual([1, 0, 2]);
  });

  test("leave the queue when their requests end", async () => {
    const { begun, queue, caller } = blocked();
    caller.hasEnded = true;
    await vi.advanceTimersByTimeAsync(MEMORY_POLL_MS);
    expect([queue.length, begun.mock.calls]).toEqual([0, [[false], [false], [false]]]);
  });

  test.each([true, false])("spare a stalled reader whose memory would not help (the large one reads: %s)", async (reads) => {
    const { memory, holder } = blocked();
    const watcher = holderOf(memory, 2 * MB);
    if (reads) setInterval(() => holder.sentBytes++, STALLED_MS_MAX / 2);
    await vi.advanceTimersByTimeAsync(STALLED_MS_MAX + MEMORY_POLL_MS);
    expect([holder.disconnect, watcher.disconnect].map((f) => f.mock.calls.length)).toEqual([reads ? 0 : 1, 0]);
  });

  test.each([
    [30, MEMORY_WAIT_MS_MAX / 25],
    [80, MEMORY_WAIT_MS_MAX],
  ])("wait by their size beside a slow reader of %d MB, unless memory is nearly full", async (heldMb, waitMs) => {
    vi.useFakeTimers();
    const memory = new ConnectionMemoryBudget(100 * MB);
    const [holder, begun] = [holderOf(memory, heldMb * MB), vi.fn()];
    setInterval(() => holder.sentBytes++, STALLED_MS_MAX / 2);
    void new ResponseQueue(memory).enter(MB, { hasEnded: false }).then(begun);
    await vi.advanceTimersByTimeAsync(waitMs - MEMORY_POLL_MS);
    expect(begun).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(2 * MEMORY_POLL_MS);
    expect(begun).toHaveBeenCalledWith(true);
  });

  test("leave a slow reader open, and begin one by one beside it", async () => {
    const { holder, begun } = blocked();
    setInterval(() => holder.sentBytes++, STALLED_MS_MAX / 2);
    await vi.advanceTimersByTimeAsync(MEMORY_WAIT_MS_MAX + MEMORY_POLL_MS);
    expect([holder.disconnect, begun].map((f) => f.mock.calls.length)).toEqual([0, 1]);
  });
});

test("two threads have one limit, and the one that uses most closes a connection even while it is idle", () => {
  vi.useFakeTimers();
  const [store, api, totals] = [new ConnectionMemoryBudget(100 * MB), new ConnectionMemoryBudget(100 * MB), new ThreadTotals("store")];
  store.shareWith(totals);
  api.shareWith(new ThreadTotals("api", totals.buffer));
  const large = holderOf(store, 90 * MB);
  vi.advanceTimersByTime(MEMORY_POLL_MS);
  expect(large.disconnect).not.toHaveBeenCalled();
  const modest = holderOf(api, 20 * MB);
  vi.advanceTimersByTime(MEMORY_POLL_MS);
  expect([large.disconnect, modest.disconnect].map((f) => f.mock.calls.length)).toEqual([1, 0]);
});

test("a small response overtakes a huge one that waits for memory, which still gets its turn", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  // A slow reader holds more than the responses' share of the memory.
  const memory = { buffered: 150 * MB, bytesMax: 512 * MB, accounts: [], recount: () => {} };
  const queue = new ResponseQueue(memory as unknown as ConnectionMemoryBudget);
  const begun: string[] = [];
  const request = async (name: string, bytes: number) => {
    await queue.enter(bytes, { hasEnded: false });
    begun.push(name);
    queue.adjust(-bytes);
  };
  void request("huge", 150 * MB);
  for (let second = 1; second <= 11; second++) {
    void request("small", 2 * MB);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(begun.filter((name) => name === "small")).toHaveLength(second);
  }
  expect(begun).toContain("huge");
});

test.each([20, 500])("small responses that take %i ms each delay neither a medium nor a huge one before them", async (productionMs) => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const memory = { buffered: 150 * MB, bytesMax: 512 * MB, accounts: [], recount: () => {} };
  const queue = new ResponseQueue(memory as unknown as ConnectionMemoryBudget);
  const startsMs: number[] = [];
  const request = async (bytes: number) => {
    await queue.enter(bytes, { hasEnded: false });
    const beganMs = Date.now();
    startsMs.push(beganMs);
    await new Promise((resolve) => setTimeout(resolve, productionMs));
    queue.adjust(-bytes);
    return beganMs;
  };
  const [huge, medium] = [request(150 * MB), request(12.8 * MB)];
  for (let i = 0; i < 100; i++) void request(2 * MB);
  await vi.runAllTimersAsync();
  expect(await medium).toBeLessThanOrEqual(MEMORY_WAIT_MS_MAX / 10 + productionMs + MEMORY_POLL_MS);
  expect(await huge).toBeLessThanOrEqual(MEMORY_WAIT_MS_MAX + productionMs);
  const gapsMs = startsMs.slice(1).map((ms, i) => ms - (startsMs[i] ?? 0));
  expect(Math.min(...gapsMs), "responses are produced one by one").toBeGreaterThanOrEqual(productionMs);
});

/** Returns a function that requests memory while a slow reader holds the responses' share. It resolves with the time of admission. */
function requestDuringShortage(): (bytes: number, deadlineMs?: number) => Promise<number | undefined> {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const memory = { buffered: 150 * MB, bytesMax: 512 * MB, accounts: [], recount: () => {} };
  const queue = new ResponseQueue(memory as unknown as ConnectionMemoryBudget);
  return async (bytes, deadlineMs) => {
    const caller = { hasEnded: false };
    if (deadlineMs !== undefined) setTimeout(() => (caller.hasEnded = true), deadlineMs);
    if (!(await queue.enter(bytes, caller))) return undefined;
    queue.adjust(-bytes);
    return Date.now();
  };
}

test("during a shortage, huge responses that wait together begin a whole wait apart", async () => {
  const request = requestDuringShortage();
  const admissions = Promise.all([request(150 * MB), request(150 * MB)]);
  await vi.runAllTimersAsync();
  expect(await admissions).toEqual([MEMORY_WAIT_MS_MAX, 2 * MEMORY_WAIT_MS_MAX]);
});

test("during a shortage, a request that follows an admission waits its own time", async () => {
  const request = requestDuringShortage();
  const second = request(150 * MB).then(() => request(150 * MB));
  await vi.runAllTimersAsync();
  expect(await second).toBe(2 * MEMORY_WAIT_MS_MAX);
});

test("during a shortage, a request whose deadline is shorter than its wait succeeds when it is repeated", async () => {
  const request = requestDuringShortage();
  const deadlineMs = 0.6 * MEMORY_WAIT_MS_MAX;
  const first = request(150 * MB, deadlineMs);
  const second = first.then(() => request(150 * MB, deadlineMs));
  await vi.runAllTimersAsync();
  expect([await first, await second]).toEqual([undefined, MEMORY_WAIT_MS_MAX]);
});

test.each([
  [3_000, 0],
  [3_000, 4_000],
  [500, 1_000],
])("during a shortage, small reads every %i ms do not starve a large one that is repeated after %i ms", async (everyMs, pauseMs) => {
  const request = requestDuringShortage();
  const deadlineMs = MEMORY_WAIT_MS_MAX / 2;
  setInterval(() => void request(2 * MB), everyMs);
  const outcomes = [];
  for (let attempt = 0; attempt < 3; attempt++) {
    const outcome = request(100 * MB, deadlineMs);
    await vi.advanceTimersByTimeAsync(deadlineMs + MEMORY_POLL_MS + pauseMs);
    outcomes.push(await outcome);
  }
  expect(outcomes[0]).toBeUndefined();
  expect(outcomes).toContainEqual(expect.any(Number));
});

test("during a shortage, the time that a failed request has waited is spent only once", async () => {
  const request = requestDuringShortage();
  const halfWaitBytes = 64 * MB;
  const failed = request(150 * MB, 0.6 * MEMORY_WAIT_MS_MAX);
  const first = failed.then(() => request(halfWaitBytes));
  const second = first.then(() => request(halfWaitBytes));
  await vi.runAllTimersAsync();
  expect([await first, await second]).toEqual([0.6 * MEMORY_WAIT_MS_MAX, MEMORY_WAIT_MS_MAX]);
});

test("during a shortage, a long series of small reads saves up no more than one wait", async () => {
  const request = requestDuringShortage();
  // Each of these waits for two polls, which is almost one more than its size requires.
  const series = Promise.all(Array.from({ length: 600 }, () => request(0.7 * MB)));
  const first = series.then(() => request(150 * MB));
  const second = first.then(() => request(150 * MB));
  await vi.runAllTimersAsync();
  expect(Number(await second) - Number(await first)).toBe(MEMORY_WAIT_MS_MAX);
});
