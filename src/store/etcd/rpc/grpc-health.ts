import { HealthCheckResponseServingStatus, HealthService } from "../../../lib/wire/gen/grpc-health.js";
import { EtcdError, GRPC } from "../api/index.js";
import type { RpcMethod } from "./method.js";
import { streamed, unary } from "./services.js";
import { RpcError } from "./status.js";

const SERVING = { status: HealthCheckResponseServingStatus.SERVING };

/** Implements grpc.health.v1. A learner refuses it like most calls, so a client that checks health chooses another member. */
export function healthMethods(isLearner: () => boolean): readonly RpcMethod[] {
  const check = (service: string): typeof SERVING => {
    if (isLearner()) throw new EtcdError("notForLearner");
    // etcd registers the empty name alone.
    if (service !== "") throw new RpcError(GRPC.notFound, "unknown service");
    return SERVING;
  };
  return [
    unary(HealthService.check, async (_context, m) => check(m.service)),
    streamed(HealthService.watch, async function* (context, m) {
      yield check(m.service);
      await new Promise<void>((resolve) => context.signal?.addEventListener("abort", () => resolve(), { once: true }));
    }),
  ];
}
