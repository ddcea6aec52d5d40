import { type CallContext, type EtcdApi, EtcdError } from "../../store/etcd/api/index.js";
import { FaultInjectingCalls, identifyUser, type StoreFaultDependencies, takeNoLeaderFault } from "./calls.js";
import { ResponseReporter } from "./responses.js";
import { describeStoreCall, findFirstWrittenRange } from "./subjects.js";
import { ExpiredTokens } from "./tokens.js";
import { FaultInjectingWatchStream, onNoLeader } from "./watch.js";

/**
 * Wraps the store's etcd API so that the fault injector can record, delay or fail the key, watch and lease calls of
 * chosen users. Membership and maintenance calls are not affected.
 */
export function withClientFaults(deps: StoreFaultDependencies): EtcdApi {
  const { api, injector } = deps;
  const tokens = new ExpiredTokens(injector);
  const calls = new FaultInjectingCalls(deps, tokens);
  // The outcome of each observed call is reported to the injector, to measure errors and outages as clients see them.
  const responses = new ResponseReporter(injector);
  const trackRead = <T>(context: CallContext, call: Promise<T>): Promise<T> => responses.track(context, /* isWrite */ false, call);
  const trackWrite = <T>(context: CallContext, call: Promise<T>): Promise<T> => responses.track(context, /* isWrite */ true, call);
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
    const isWrite = findFirstWrittenRange(request) !== undefined;
    return responses.track(context, isWrite, calls.write(user, context, request, execute));
  };
  return {
    ...passThroughMethods(api),
    range: (context, request) => {
      const user = findObservedUser(context);
      return user === undefined ? api.range(context, request) : trackRead(context, calls.range(user, context, request));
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
      return user === undefined ? api.txn(context, request) : write(user, context, request, () => api.txn(context, request));
    },
    leaseGrant: (context, request) => {
      const user = findObservedUser(context);
      return user === undefined ? api.leaseGrant(context, request) : trackWrite(context, calls.grant(user, context, request));
    },
    leaseKeepAlive: (context, id) => {
      const user = findObservedUser(context);
      return user === undefined ? api.leaseKeepAlive(context, id) : trackRead(context, calls.renew(user, context, id));
    },
    leaseRevoke: (context, id) => {
      const user = findObservedUser(context);
      if (user === undefined) return api.leaseRevoke(context, id);
      const revocation = calls
        .injectTokenAndLeaderFaults(describeStoreCall(user, "revoke"), context)
        .then(() => api.leaseRevoke(context, id));
      return trackWrite(context, revocation);
    },
    watch: (context, sink) => {
      const user = findObservedUser(context);
      // To simulate an expired auth token, pass an invalid token to the store, which then rejects each watcher with its usual error.
      const isTokenRejected = user !== undefined && tokens.shouldReject(user, context);
      return responses.trackStreamOpening(
        () => new FaultInjectingWatchStream(deps, isTokenRejected ? { ...context, token: "expired" } : context, sink),
      );
    },
    openKeepAlive: (context, end) => responses.trackStreamOpening(() => openKeepAlive(deps, context, end)),
  };
}

/** Opens a lease keep-alive stream. If the client requires a leader, a `no-leader` fault rejects or ends the stream. */
function openKeepAlive(deps: StoreFaultDependencies, context: CallContext, end: (error: Error) => void): { stop(): void } | undefined {
  const { api, injector } = deps;
  if (!context.requireLeader) return api.openKeepAlive?.(context, end);
  const user = identifyUser(deps, context);
  if (takeNoLeaderFault(injector, describeStoreCall(user, "renew"))) throw new EtcdError("noLeader");

  const storeStream = api.openKeepAlive?.(context, end);
  const stopListening = onNoLeader(deps, user, () => end(new EtcdError("noLeader")));
  return {
    stop: () => {
      stopListening();
      storeStream?.stop();
    },
  };
}

const passThroughMethods = (api: EtcdApi) =>
  ({
    auth: api.auth,
    rangeStream: api.rangeStream.bind(api),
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
