import type { ResponseQueue } from "../../../lib/wire/socket/index.ts";
import { type EtcdApi, EtcdError, GRPC } from "../api/index.ts";
import { authMethods } from "./auth.ts";
import { electionMethods } from "./election.ts";
import { healthMethods } from "./grpc-health.ts";
import { keepAliveMethod } from "./keep-alive.ts";
import { lockMethods } from "./lock.ts";
import type { RpcMethod } from "./method.ts";
import { reflectionMethods } from "./reflection.ts";
import { clusterMethods, kvMethods, leaseMethods, maintenanceMethods } from "./services.ts";
import { RpcError } from "./status.ts";
import { watchMethod } from "./watch.ts";

/** etcd's lock and election services stand on a client of its own, whose errors reach the caller as Unknown with the right text. */
function unmapped(method: RpcMethod): RpcMethod {
  if (method.kind !== "unary") return method;
  return {
    ...method,
    handle: async (context, request) => {
      try {
        return await method.handle(context, request);
      } catch (error) {
        throw error instanceof EtcdError ? new RpcError(GRPC.unknown, error.message) : error;
      }
    },
  };
}

/** Returns the methods of all etcd services, implemented by `api`. If `queue` is given, long reads wait in it for memory. */
export function etcdMethods(api: EtcdApi, queue?: ResponseQueue, isLearner = (): boolean => false): readonly RpcMethod[] {
  const methods = [
    ...kvMethods(api, queue),
    watchMethod(api),
    ...leaseMethods(api),
    keepAliveMethod(api),
    ...clusterMethods(api),
    ...maintenanceMethods(api),
    ...authMethods(api.auth),
    ...lockMethods(api).map(unmapped),
    ...electionMethods(api).map(unmapped),
    ...healthMethods(isLearner),
  ];
  return [...methods, ...reflectionMethods(methods)];
}
