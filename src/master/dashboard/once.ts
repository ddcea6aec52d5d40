import { NO_LEASE, utf8 } from "../../lib/base/index.js";
import type { Clock } from "../../lib/host/index.js";
import { type EtcdApi, putRequest } from "../../store/etcd/api/index.js";

const USED = "/trimast.dev/dashboard/links/";
const STORE_MS_MAX = 5_000;

/** The store remembers links that were used, until they are over: any master may be asked next. */
export const onceIn =
  (etcd: EtcdApi, clock: Clock) =>
  async (mark: string, untilMs: number): Promise<boolean> => {
    const context = { deadlineMonotonicMs: clock.monotonicMs() + STORE_MS_MAX };
    const ttl = Math.ceil((untilMs - clock.wallMs()) / 1_000) + 60;
    const { id: lease } = await etcd.leaseGrant(context, { id: NO_LEASE, ttl });
    const key = utf8(USED + mark);
    const { succeeded } = await etcd.txn(context, {
      kind: "txn",
      compare: [{ key, rangeEnd: new Uint8Array(), result: "equal", target: { kind: "version", number: 0 } }],
      success: [putRequest({ key, value: new Uint8Array(), lease })],
      failure: [],
    });
    if (!succeeded) await etcd.leaseRevoke(context, lease);
    return succeeded;
  };
