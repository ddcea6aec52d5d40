import type { EtcdApi, WatchResponse } from "../../store/etcd/api/index.ts";
import type { World } from "./world.ts";

const ALL_KEYS = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const RETRY_MS = 5;

/** Delivers every change after a revision exactly once and in order, even if masters die. */
export function followStore(
  etcd: EtcdApi,
  { clock }: Pick<World, "clock">,
  after: number,
  onEvents: (events: WatchResponse["events"]) => void,
): { stop(): void } {
  let lastRevision = after;
  let stopFollowing: () => void;
  const scheduleRetry = (): void => {
    const timer = clock.after(RETRY_MS, open);
    stopFollowing = () => timer.cancel();
  };
  const deliver = ({ events }: WatchResponse): void => {
    lastRevision = events.at(-1)?.kv.modRevision ?? lastRevision;
    if (events.length > 0) onEvents(events);
  };
  function open(): void {
    try {
      const stream = etcd.watch({}, { deliver, closed: scheduleRetry });
      stopFollowing = () => stream.close();
      stream.create({
        ...ALL_KEYS,
        startRevision: lastRevision + 1,
        progressNotify: false,
        filters: [],
        prevKv: false,
        watchId: 0n,
        fragment: false,
      });
    } catch {
      // All masters are down, so retry later.
      scheduleRetry();
    }
  }
  open();
  return { stop: () => stopFollowing() };
}
