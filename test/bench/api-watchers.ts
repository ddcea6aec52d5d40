import { encodeHeaders } from "../../src/lib/wire/http2/index.ts";
import { until } from "../kit/until.ts";
import { FLAG, frame, INPUT, RawConnection, TYPE } from "./raw-connection.ts";
import { type Percentiles, percentiles } from "./table.ts";

/** Watchers of one collection. The load client is one for both sides, and only counts the ends of lines. */
export interface Watchers {
  /** Every watcher has heard so many changes, or the time is over; the times from writing to hearing, in ms. */
  heard(deadlineMs: number): Promise<Heard>;
  /** Starts the clock of the next change. */
  next(): void;
  close(): void;
}
export interface Heard extends Percentiles {
  /** Of all that should have been delivered. */
  readonly delivered: number;
}

const STANDING_MS_MAX = 30_000;
const LINE_END = 0x0a;

export async function openWatchers(
  { server, token }: { readonly server: string; readonly token: string },
  path: string,
  count: { readonly watchers: number; readonly connections: number; readonly changes: number },
): Promise<Watchers> {
  const sentMs: number[] = [];
  const delays = new Float64Array(count.changes * count.watchers);
  let [standing, delivered] = [0, 0];
  const head = encodeHeaders([
    [":method", "GET"],
    [":scheme", "https"],
    [":path", path],
    [":authority", new URL(server).host],
    ["authorization", `Bearer ${token}`],
  ]);
  const connect = (streams: number): RawConnection => {
    const lines = new Uint32Array(streams);
    let nowMs: number | undefined;
    const connection = new RawConnection(server, {
      headers: () => standing++,
      data: (from, end, streamId) => {
        nowMs ??= performance.now();
        for (let at = INPUT.indexOf(LINE_END, from); at >= 0 && at < end; at = at + 1 < end ? INPUT.indexOf(LINE_END, at + 1) : -1)
          delays[delivered++] = nowMs - (sentMs[(lines[streamId >> 1] as number)++] ?? Number.NaN);
      },
      read: () => {
        nowMs = undefined;
      },
      // It shows in what is not delivered.
      failed: () => {},
    });
    for (let i = 0; i < streams; i++) connection.write(frame(TYPE.headers, FLAG.endHeaders | FLAG.endStream, 2 * i + 1, head));
    return connection;
  };
  const connections = Array.from({ length: count.connections }, (_, i) => connect(Math.ceil((count.watchers - i) / count.connections)));
  await until(`${count.watchers} watchers stand`, () => standing === count.watchers, STANDING_MS_MAX);
  return {
    next: () => void sentMs.push(performance.now()),
    heard: async (deadlineMs) => {
      await until("all is delivered", () => delivered >= delays.length, deadlineMs).catch(() => {});
      return { ...percentiles(delays.subarray(0, delivered)), delivered: delivered / delays.length };
    },
    close: () => {
      for (const connection of connections) connection.close();
    },
  };
}
