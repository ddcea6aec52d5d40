import { NO_LEASE, utf8 } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { type EtcdApi, putRequest } from "../../store/etcd/api/index.ts";

const USED_LINKS = "/trimast.dev/dashboard/links/";
const STORE_MS_MAX = 5_000;

/** Returns a function that stores a mark below `prefix` until it expires, and is false if the mark was there already. */
export const onceIn =
  (etcd: EtcdApi, clock: Clock, prefix = USED_LINKS) =>
  async (mark: string, untilMs: number): Promise<boolean> => {
    const context = { deadlineMonotonicMs: clock.monotonicMs() + STORE_MS_MAX };
    const ttl = Math.ceil((untilMs - clock.wallMs()) / 1_000) + 60;
    const { id: lease } = await etcd.leaseGrant(context, { id: NO_LEASE, ttl });
    const key = utf8(prefix + mark);
    const { succeeded } = await etcd.txn(context, {
      kind: "txn",
      compare: [{ key, rangeEnd: new Uint8Array(), result: "equal", target: { kind: "version", number: 0 } }],
      success: [putRequest({ key, value: new Uint8Array(), lease })],
      failure: [],
    });
    if (!succeeded) await etcd.leaseRevoke(context, lease);
    return succeeded;
  };
