import { dirname, resolve } from "node:path";
import type { Disk, Log } from "../../../lib/host/index.js";
import type { Member } from "../../../store/etcd/api/index.js";
import {
  advise,
  type ClusterSpec,
  clusterKindOf,
  type MasterArguments,
  type MasterSpec,
  type Problem,
  readStartRecord,
  type StartRecord,
} from "../../cluster/index.js";
import type { Security } from "../security.js";
import type { Ids } from "./identity-file.js";
import type { Peer } from "./peer-answers.js";

/** A member's identity, and the members that it knows at its first start. */
export interface Identity extends Ids {
  readonly members: readonly Member[];
  /** It is one of those that the cluster is born with. */
  readonly founder: boolean;
  readonly isRestored: boolean;
}

/** A master that is starting, before it knows its identity. */
export interface StartPlace extends Pick<MasterArguments, "advice"> {
  readonly cluster: ClusterSpec;
  readonly spec: MasterSpec;
  /** The master's own directory, which `disk` is rooted in. */
  readonly dataDir: string;
  /** Absent for `trimast etcd` and embedded stores. */
  readonly clusterDir?: string | undefined;
  readonly disk: Disk;
  readonly security: Security;
  readonly log: Log;
}
export interface StartContext extends StartPlace {
  readonly identity: Identity;
}

/** The cluster's directory, if the master's lies in it as `up` and `master` lay them out. */
export const enclosingCluster = ({ dataDir, clusterDir }: StartPlace): string | undefined =>
  clusterDir !== undefined && resolve(clusterDir) === dirname(resolve(dataDir)) ? clusterDir : undefined;

/** Outside a cluster's directory a file of that name may be anybody's, and counts only if it has an id. */
export function startRecordOf(place: StartPlace): StartRecord | undefined {
  const record = readStartRecord(place.dataDir);
  return enclosingCluster(place) !== undefined || record?.clusterId !== undefined ? record : undefined;
}

export const configuredPeers = ({ cluster, spec }: StartPlace): readonly Peer[] =>
  cluster.masters.filter((m) => m.name !== spec.name).map(({ name, advertisePeerUrls }) => ({ name, peerUrls: advertisePeerUrls }));

export function adviseMaster(problem: Problem, place: StartPlace): string {
  const { spec, dataDir, advice } = place;
  const clusterDir = enclosingCluster(place);
  const kind = advice?.kind ?? (clusterDir === undefined ? "etcd" : clusterKindOf(clusterDir, "master"));
  return advise(problem, kind, { ...advice, name: spec.name, dataDir: clusterDir ?? dataDir, peerUrls: spec.advertisePeerUrls });
}
/** How this master becomes a new member of the cluster that the others have. */
export const rejoinFix = (place: StartPlace): string => adviseMaster("memberLost", place);
