import {
  type BackupStatus,
  type ControlRoutes,
  type ControlServer,
  type FaultRequest,
  type FaultRequests,
  type FrontStatus,
  type MasterStatus,
  type PeerAddressRequest,
  type PeerFaultView,
  type ProbeAnswer,
  type ProbeRequest,
  type RivalStatus,
  type StopRequest,
  serveControl,
} from "../../cluster/control/index.ts";
import { type ServiceCommand, VERSION } from "../../cluster/settings/index.ts";
import type { StoreFrame } from "../../dashboard/server/feed/index.ts";
import type { RevisionRange } from "../../faults/chaos/index.ts";
import type { InjectorRequest } from "../../faults/injector/index.ts";
import { check, hexId, index, type MemberId, memberId, omitUndefined, utf8 } from "../../lib/base/index.ts";
import { rangeRequest } from "../../store/etcd/api/index.ts";
import { describeDeadlock, type StoreMember, SUPPORTED_CLUSTER_VERSION } from "../../store/etcd/member/index.ts";
import { countMatchingEvents, type MasterFaults, readChangedKeys, readStoreState } from "../faults/index.ts";
import { peekRotation } from "../rotation/index.ts";
import { readServedKubernetes } from "./kubernetes-release.ts";
import type { Metrics } from "./metrics.ts";
import type { PeerProber } from "./peer-prober.ts";

/** A member, and what its master knows about it. */
export interface WatchedMember {
  /** A member without an API server leaves the keys of Kubernetes alone, because they may belong to another program. */
  readonly servesApi?: boolean;
  readonly name: string;
  readonly member: StoreMember;
  readonly faults: MasterFaults;
  readonly links: PeerProber;
  readonly guard?: { readonly rivals: readonly RivalStatus[] };
  readonly metrics: Pick<Metrics, "syncMs">;
  readonly service?: ServiceCommand | undefined;
  readonly backups?: { readonly status: BackupStatus } | undefined;
  readonly front?: { readonly status: FrontStatus } | undefined;
  readonly departure: { readonly hasBegun: boolean };
  /** True while the client ports are still closed, because the member started without a state. */
  readonly isWaiting: () => boolean;
  readonly lacksSharedSocket: (() => boolean) | undefined;
}

export interface ControlledMaster extends Pick<WatchedMember, "member" | "faults" | "links"> {
  /** The administrative calls that the admin service has too. */
  readonly adminRoutes: ControlRoutes;
}

export interface ControlOptions extends ControlledMaster {
  readonly socket: string;
  readonly moreRoutes: ControlRoutes;
  readonly stop: (request: StopRequest) => void;
}

/** What people and the supervisor ask of one master while it runs. */
export async function openControl(options: ControlOptions): Promise<ControlServer> {
  return serveControl(options.socket, {
    ...options.adminRoutes,
    "GET /store": () => storeOf(options.member),
    "POST /faults": async (body) => {
      setLinks(options, body as FaultRequest);
      if ("clear" in (body as FaultRequest) && options.faults.clients.all.length > 0) await options.faults.clients.answer({ kind: "heal" });
      return { faults: faultsOf(options.member) };
    },
    "POST /faults/one-way": (body) => cutOneWay(options, body as FaultRequests["/faults/one-way"]),
    "POST /faults/disk": (body) => {
      const { fault, forMs } = body as FaultRequests["/faults/disk"];
      options.faults.setDisk(fault, forMs);
    },
    "POST /faults/clock": (body) => {
      const { offsetMs, forMs } = body as FaultRequests["/faults/clock"];
      options.faults.setClock(offsetMs, forMs);
    },
    "POST /clients": (body) => options.faults.clients.answer(body as InjectorRequest),
    "POST /changes": (body) => readChangedKeys(options.member, body as RevisionRange),
    "POST /store-state": () => readStoreState(options.member),
    "POST /matching-events": (body) =>
      countMatchingEvents(options.member, (body as { readonly queries: Parameters<typeof countMatchingEvents>[1] }).queries),
    "POST /peer-address": (body) => {
      const { id, url } = body as PeerAddressRequest;
      if (!URL.canParse(url)) throw new Error(`${url} is no URL`);
      if (!options.member.peers.suggestAddress(memberId(BigInt(`0x${id}`)), url)) throw new Error(`${id} is no member that it knows`);
      return {};
    },
    "POST /probe": (body) => probe(options, (body ?? {}) as ProbeRequest),
    ...options.moreRoutes,
    "POST /stop": (body) => {
      // After the answer left: the process ends.
      setImmediate(() => options.stop(body as StopRequest));
      return {};
    },
  });
}

export const nameOf = (member: StoreMember, id: MemberId): string => (id === 0n ? "" : member.state.members.get(id)?.name || hexId(id));

export function statusOf(watched: WatchedMember): MasterStatus {
  const { member, name, isWaiting, guard, faults, links, metrics, service, backups, front, departure } = watched;
  const repairing = isWaiting() ? "state" : member.repairing;
  const status = member.status;
  const { syncMs } = metrics;
  const { deadlock } = member.quorum;
  const valueAt = (key: string) => member.mvcc.peek(rangeRequest({ key: utf8(key) })).kvs[0]?.value;
  const rotation = member.hasState ? peekRotation(valueAt, hexId(member.header().clusterId)) : undefined;
  const cpu = process.cpuUsage();
  return {
    name,
    version: VERSION,
    pid: process.pid,
    id: hexId(member.id),
    role: member.isLearner ? "learner" : status.role,
    term: status.term,
    leader: nameOf(member, status.leader),
    raftIndex: member.raft.status().lastIndex,
    ...omitUndefined({ lastTerm: member.raft.termAt(member.raft.status().lastIndex), rivals: guard?.rivals }),
    commitIndex: member.raft.status().commit,
    ...omitUndefined({ commitTerm: member.raft.termAt(member.raft.status().commit) }),
    appliedIndex: member.state.appliedIndex,
    revision: member.mvcc.revision(),
    rssBytes: process.memoryUsage.rss(),
    cpuMicros: cpu.user + cpu.system,
    upMs: Math.round(process.uptime() * 1_000),
    walBytes: member.walBytes(),
    faults: faultsOf(member),
    ownFaults: faults.own,
    clientFaults: faults.clients.all,
    peers: member.peers
      .views()
      .map((v) => ({ name: nameOf(member, v.id), up: v.up, url: v.url, sent: Object.fromEntries(v.messages), ...links.stateOf(v) })),
    members: member.state.members.list().map(({ name, peerUrls, clientUrls, isLearner }) => ({ name, peerUrls, clientUrls, isLearner })),
    alarms: member.mvcc.alarms().map((a) => `${nameOf(member, memberId(a.memberId))}:${a.alarm}`),
    ...omitUndefined({ repairing, outOfService: member.outOfService, sickness: member.health.sickness, lackOfRoom: member.lackOfRoom }),
    ...omitUndefined({ syncMs: syncMs && Math.round(syncMs), backups: backups?.status, front: front?.status, service, rotation }),
    ...omitUndefined({ deadlock: deadlock && { why: describeDeadlock(deadlock), waitsFor: deadlock.silent } }),
    ...(departure.hasBegun && { hasLeft: true }),
    ...(watched.lacksSharedSocket?.() && { lacksSharedSocket: true }),
    ...(isWaiting() && { isWaiting: true }),
    isStarting: !links.isSettled,
    ...(member.hasState ? { versions: member.versions } : {}),
    ...omitUndefined({ kubernetes: member.hasState && watched.servesApi ? readServedKubernetes(member) : undefined }),
  };
}

/** What the dashboard shows of the store. */
function storeOf(member: StoreMember): StoreFrame {
  const { mvcc } = member;
  const { streams, watchers, slow } = mvcc.watches.counts();
  return {
    atMs: Date.now(),
    revision: mvcc.revision(),
    compactedRevision: mvcc.compactRevision(),
    keys: mvcc.keyCount(),
    bytes: mvcc.sizeBytes(),
    liveBytes: mvcc.sizeInUseBytes(),
    quotaBytes: member.quotaBytes,
    walBytes: member.walBytes(),
    leases: mvcc.leases().length,
    watches: { streams, watchers, late: slow, revisionsBehind: mvcc.watches.revisionsBehind() },
  };
}

const faultsOf = (member: StoreMember): PeerFaultView[] =>
  member.peers.views().flatMap((v) => (v.fault === undefined ? [] : [{ peer: nameOf(member, v.id), ...v.fault }]));

/** A command that changes nothing (what this member published already), through the log: when it is acknowledged, writes are. */
async function probe({ member }: ControlOptions, { termOf = 0 }: ProbeRequest): Promise<ProbeAnswer> {
  const began = performance.now();
  const self = member.state.members.get(member.id);
  check(self !== undefined, "a member that runs knows itself");
  const publish = { id: member.id, name: self.name, clientUrls: [...self.clientUrls], speaks: SUPPORTED_CLUSTER_VERSION };
  await member.propose({ kind: "publish", publish }, {});
  const { leader, term } = member.status;
  const termAt = termOf > member.raft.status().lastIndex ? 0 : member.raft.termAt(index(termOf));
  return {
    ...omitUndefined({ termAt }),
    ms: performance.now() - began,
    leader: nameOf(member, leader),
    term,
    appliedIndex: member.state.appliedIndex,
  };
}

function setLinks({ member, faults, links }: ControlOptions, request: FaultRequest): void {
  if ("clear" in request) {
    links.forget();
    return faults.heal(member.peers);
  }
  const { peers, drop, delayMs, isDelayOneWay = false, forMs } = request;
  for (const { id, fault } of member.peers.views()) {
    if (peers !== "all" && !peers.includes(nameOf(member, id))) continue;
    const dropped = drop === undefined ? { drop: false, ...fault } : { drop };
    const { isDelayOneWay: wasDelayOneWay, ...rest } = { ...dropped, isDelayOneWay: fault?.isDelayOneWay };
    const direction = (delayMs === undefined ? wasDelayOneWay : isDelayOneWay) ? { isDelayOneWay: true } : {};
    faults.setLink(member.peers, id, { ...rest, ...direction, delayMs: delayMs ?? fault?.delayMs ?? 0 }, forMs);
  }
}

function cutOneWay({ member, faults }: ControlOptions, { peer, forMs }: FaultRequests["/faults/one-way"]): void {
  const view = member.peers.views().find(({ id }) => nameOf(member, id) === peer);
  if (view === undefined) throw new Error(`${peer} is no member of the cluster`);
  faults.setLink(member.peers, view.id, { delayMs: 0, ...view.fault, drop: true, isOneWay: true }, forMs);
}
