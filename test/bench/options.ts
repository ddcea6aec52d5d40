import type { GrpcAdapter } from "../../src/cluster/settings/index.ts";
import type { System } from "./systems.ts";

export interface BenchOptions {
  readonly pairs: number;
  /** Of one load. */
  readonly seconds: number;
  /** Of one load, instead of the time: where only the way counts, and not the figure. */
  readonly requests: number | undefined;
  /** Unmeasured, before the pairs: as many as there is something to gain by, and no more than this. */
  readonly warmRunsMax: number;
  /** These two are for `etcd-tool` and `large-calls`, and `members` is for `lists` too. */
  readonly members: number | undefined;
  readonly only: RegExp | undefined;
  /** The data of `large-calls`, as KEYSxBYTES. */
  readonly size?: string | undefined;
  /** Multiplies the number of objects of `lists`, and the size of its Secrets. */
  readonly scale?: number | undefined;
  readonly kills: number;
  readonly settleSeconds: number;
  readonly idleSeconds: number;
  readonly keys: number;
  readonly watchers: number;
  /** Of the large cluster that stands still. */
  readonly nodes: number;
  /** Slows the heartbeats of that cluster's nodes. */
  readonly heartbeatFactor: number;
  /** A folder with etcd, kube-apiserver, kube-controller-manager, kube-scheduler and kwok. */
  readonly peers: string | undefined;
  /** Watchers are measured over this many changes in each run. */
  readonly changes: number;
  readonly peerBinary: string | undefined;
  /** A built checkout of an earlier release, for the rows that compare Trimast with itself. */
  readonly previous?: string | undefined;
  /** A kube-apiserver, which runs on three members of the peer. */
  readonly apiPeerBinary: string | undefined;
  /** Of a cluster whose one node has Kubernetes' own kubelet, and the image of the bench. */
  readonly nodePeer: string | undefined;
  /** A kube-proxy. */
  readonly proxyPeer: string | undefined;
  /** A CoreDNS. */
  readonly dnsPeer: string | undefined;
  readonly h2load: boolean;
  /** Clients and peers of both systems within TLS. */
  readonly tls: boolean;
  /** What answers gRPC on our side. */
  readonly grpcServer: GrpcAdapter;
  readonly progress: (line: string) => void;
}

/** Both systems, up at once; the peer may be missing. */
export interface Field {
  readonly ours: System;
  readonly peer: System | undefined;
}

/** A B A B: one measurement of each side a pair, so that a machine that slows down slows both. */
export async function alternate<S, T>(
  field: { readonly ours: S; readonly peer: S | undefined },
  pairs: number,
  measure: (system: S) => Promise<T>,
): Promise<{ readonly ours: T[]; readonly peer: T[] }> {
  const out = { ours: [] as T[], peer: [] as T[] };
  for (let i = 0; i < pairs; i++) {
    out.ours.push(await measure(field.ours));
    if (field.peer) out.peer.push(await measure(field.peer));
  }
  return out;
}

/** Runs in a row in which neither side did better than ever before. */
const WARM_RUNS_STEADY = 2;
const BETTER = 1.05;

/** What a side never did before is compiled, paged in, and its log grows to its usual segments, while it is done: unmeasured, on both, until
 *  neither gains by it any more. */
export async function warmUp<S>(
  field: { readonly ours: S; readonly peer: S | undefined },
  { warmRunsMax }: Pick<BenchOptions, "warmRunsMax">,
  load: (system: S) => Promise<{ readonly perSecond: number }>,
): Promise<void> {
  const best = { ours: 0, peer: 0 };
  let steady = 0;
  for (let run = 0; run < warmRunsMax && steady < WARM_RUNS_STEADY; run++) {
    const { ours, peer } = await alternate(field, 1, load);
    const now = { ours: ours[0]?.perSecond ?? 0, peer: peer[0]?.perSecond ?? 0 };
    const gains = now.ours > best.ours * BETTER || now.peer > best.peer * BETTER;
    steady = gains ? 0 : steady + 1;
    best.ours = Math.max(best.ours, now.ours);
    best.peer = Math.max(best.peer, now.peer);
  }
}
