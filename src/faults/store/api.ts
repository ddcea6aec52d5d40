import type { CallContext, EtcdApi } from "../../store/etcd/api/index.ts";
import { FaultInjectingCalls, identifyUser, type StoreFaultDependencies } from "./calls.ts";
import { KeepAliveStreams } from "./keep-alives.ts";
import { ResponseReporter } from "./responses.ts";
import { findFirstWrittenRange } from "./subjects.ts";
import { ExpiredTokens } from "./tokens.ts";
import { FaultInjectingWatchStream } from "./watch.ts";

/**
 * Wraps the store's etcd API so that the fault injector can record, delay or fail the key, watch and lease calls of
 * chosen users. Membership and maintenance calls are not affected.
 */
export function withClientFaults(deps: StoreFaultDependencies): EtcdApi {
  const { api, injector } = deps;
  const tokens = new ExpiredTokens(injector, deps.instance);
  const calls = new FaultInjectingCalls(deps, tokens);
  // The outcome of each observed call is reported to the injector, to measure errors and outages as clients see them.
  const responses = new ResponseReporter(injector, deps.instance);
  const keepAlives = new KeepAliveStreams(deps);
  const trackOpening = <T>(context: CallContext, open: () => T): T =>
    responses.trackStreamOpening(() => ({ user: identifyUser(deps, context), context }), open);
  /**
   * Returns the caller's name if its calls are recorded or targeted by a fault. Otherwise returns undefined, and the call goes
   * straight to the store.
   */
  const findObservedUser = (context: CallContext): string | undefined => {
    if (!injector.isActive) return undefined;
    const user = identifyUser(deps, context);
    return injector.observes(user) ? user : undefined;
  };
  const write: FaultInjectingCalls["write"] = (user, context, request, execute) => {
    // A transaction without a put or a delete is reported as a read.
    const written = findFirstWrittenRange(request);
    return responses.track({ user, context }, written ? "write" : "read", calls.write(user, context, request, execute), written);
  };
  return {
    ...passThroughMethods(api),
    range: (context, request) => {
      const user = findObservedUser(context);
      return user === undefined
        ? api.range(context, request)
        : responses.track({ user, context }, "read", calls.range(user, context, request), request);
    },
    rangeStream: (context, request) => {
      const user = findObservedUser(context);
      if (user === undefined) return api.rangeStream(context, request);
      return responses.trackChunks({ user, context }, calls.rangeStream(user, context, request), request);
    },
    put: (context, request) => {
      const user = findObservedUser(context);
      return user === undefined ? api.put(context, request) : write(user, context, request, () => api.put(context, request));
    },
    deleteRange: (context, request) => {
      const user = findObservedUser(context);
      return user === undefined
        ? api.deleteRange(context, request)
        : write(user, context, request, () => api.deleteRange(context, request));
    },
    txn: (context, request) => {
      const user = findObservedUser(context);
      return user === undefined
        ? api.txn(context, request)
        : write(user, context, request, () => api.txn({ ...context, needsKeyValues: true }, request));
    },
    leaseGrant: (context, request) => {
      const user = findObservedUser(context);
      if (user === undefined) return api.leaseGrant(context, request);
      return responses.track({ user, context }, "write", calls.grant(user, context, request));
    },
    leaseKeepAlive: (context, id) => {
      const user = findObservedUser(context);
      if (user === undefined) return api.leaseKeepAlive(context, id);
      return responses.track({ user, context }, "renew", keepAlives.track(context, id, calls.renew(user, context, id)));
    },
    leaseRevoke: (context, id) => {
      const user = findObservedUser(context);
      if (user === undefined) return api.leaseRevoke(context, id);
      return responses.track({ user, context }, "write", calls.revoke(user, context, id));
    },
    watch: (context, sink) => {
      const user = findObservedUser(context);
      // To simulate an expired auth token, pass an invalid token to the store, which then rejects each watcher with its usual error.
      const isTokenRejected = user !== undefined && tokens.shouldReject(user, context);
      return trackOpening(
        context,
        () => new FaultInjectingWatchStream(deps, isTokenRejected ? { ...context, token: "expired" } : context, sink),
      );
    },
    openKeepAlive: (context, end) => trackOpening(context, () => keepAlives.open(context, end)),
  };
}

const passThroughMethods = (api: EtcdApi) =>
  ({
    auth: api.auth,
    compact: api.compact.bind(api),
    leaseTimeToLive: api.leaseTimeToLive.bind(api),
    leaseLeases: api.leaseLeases.bind(api),
    memberList: api.memberList.bind(api),
    memberAdd: api.memberAdd.bind(api),
    memberRemove: api.memberRemove.bind(api),
    memberUpdate: api.memberUpdate.bind(api),
    memberPromote: api.memberPromote.bind(api),
    alarm: api.alarm.bind(api),
    status: api.status.bind(api),
    defragment: api.defragment.bind(api),
    hash: api.hash.bind(api),
    hashKv: api.hashKv.bind(api),
    snapshot: api.snapshot.bind(api),
    moveLeader: api.moveLeader.bind(api),
    downgrade: api.downgrade.bind(api),
  }) satisfies Partial<EtcdApi>;
