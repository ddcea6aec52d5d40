import { HealthCheckResponseServingStatus, HealthService } from "../../../lib/wire/gen/grpc-health.ts";
import { EtcdError, GRPC } from "../api/index.ts";
import type { RpcMethod } from "./method.ts";
import { streamed, unary } from "./services.ts";
import { RpcError } from "./status.ts";

const SERVING = { status: HealthCheckResponseServingStatus.SERVING };
const UNKNOWN = { status: HealthCheckResponseServingStatus.SERVICE_UNKNOWN };

/** Implements grpc.health.v1. A learner refuses it like most calls, so a client that checks health chooses another member. */
export function healthMethods(isLearner: () => boolean): readonly RpcMethod[] {
  const check = (service: string) => {
    if (isLearner()) throw new EtcdError("notForLearner");
    // etcd registers the empty name alone.
    return service === "" ? SERVING : UNKNOWN;
  };
  return [
    unary(HealthService.check, async (_context, m) => {
      if (check(m.service) === UNKNOWN) throw new RpcError(GRPC.notFound, "unknown service");
      return SERVING;
    }),
    unary(HealthService.list, async () => ({ statuses: [{ key: "", value: check("") }] })),
    streamed(HealthService.watch, async function* (context, m) {
      yield check(m.service);
      await new Promise<void>((resolve) => context.signal?.addEventListener("abort", () => resolve(), { once: true }));
    }),
  ];
}
