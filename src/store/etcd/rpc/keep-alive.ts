import { leaseId } from "../../../lib/base/index.ts";
import { LeaseService } from "../../../lib/wire/gen/etcd-rpc.ts";
import { type CallContext, changed, type EtcdApi } from "../api/index.ts";
import { keepAliveResponseBytes } from "../codec/index.ts";
import { answerInOrder } from "./in-order.ts";
import { KEEP_ALIVES_PENDING_MAX } from "./limits.ts";
import type { RpcMethod, RpcStream } from "./method.ts";
import { decodeWith } from "./status.ts";

/** A stream of renewals. */
export function keepAliveMethod(api: EtcdApi): RpcMethod {
  const { path, request } = LeaseService.leaseKeepAlive;
  return {
    kind: "bidi",
    path,
    open: (sharedContext, stream) => {
      // Streams with equal headers share a context. The copy lets the API tell which stream a renewal belongs to.
      const context = { ...sharedContext };
      const monitor = openMonitor(api, context, stream);
      return answerInOrder(stream, {
        pendingMax: KEEP_ALIVES_PENDING_MAX,
        what: "keep-alives",
        answer: (bytes) => changed(api.leaseKeepAlive(context, leaseId(decodeWith(request, bytes).id)), keepAliveResponseBytes),
        closed: () => monitor?.stop(),
      });
    },
  };
}

/** Ends the stream when the member becomes unhealthy. The client's next renewal may be its last chance, so it must fail over before that. */
function openMonitor(api: EtcdApi, context: CallContext, stream: RpcStream): { stop(): void } | undefined {
  try {
    return api.openKeepAlive?.(context, (error) => stream.fail(error));
  } catch (error) {
    stream.fail(error);
    return undefined;
  }
}
