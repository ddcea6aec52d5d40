import { dirname, resolve } from "node:path";
import { clusterKindOf } from "../../../cluster/directory/index.js";
import { advise, type ClusterSpec, type MasterArguments, type MasterSpec, type Problem } from "../../../cluster/settings/index.js";
import type { Log } from "../../../lib/host/index.js";

/** A master that is starting, and where its files are. */
export interface StartPlace extends Pick<MasterArguments, "advice"> {
  readonly cluster: ClusterSpec;
  readonly spec: MasterSpec;
  /** The master's own directory. */
  readonly dataDir: string;
  /** Absent for `trimast etcd` and embedded stores. */
  readonly clusterDir?: string | undefined;
  readonly log: Log;
}

/** The cluster's directory, if the master's lies in it as `up` and `master` lay them out. */
export const enclosingCluster = ({ dataDir, clusterDir }: StartPlace): string | undefined =>
  clusterDir !== undefined && resolve(clusterDir) === dirname(resolve(dataDir)) ? clusterDir : undefined;

export function adviseMaster(problem: Problem, place: StartPlace): string {
  const { spec, dataDir, advice } = place;
  const clusterDir = enclosingCluster(place);
  const kind = advice?.kind ?? (clusterDir === undefined ? "etcd" : clusterKindOf(clusterDir, "master"));
  return advise(problem, kind, { ...advice, name: spec.name, dataDir: clusterDir ?? dataDir, peerUrls: spec.advertisePeerUrls });
}
