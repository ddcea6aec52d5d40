import { dirname, resolve } from "node:path";
import { detectClusterKind } from "../../../cluster/directory/index.js";
import { advise, type ClusterSpec, type MasterArguments, type MasterSpec, type Problem } from "../../../cluster/settings/index.js";
import type { Log } from "../../../lib/host/index.js";

/**
 * The configuration and directories of a master that is starting. `advice` has details for the fixes that error messages
 * suggest, if the directory does not record them.
 */
export interface MasterStartContext extends Pick<MasterArguments, "advice"> {
  readonly cluster: ClusterSpec;
  readonly spec: MasterSpec;
  /** The master's own directory. */
  readonly dataDir: string;
  /** Absent for `trimast etcd` and embedded stores. */
  readonly clusterDir?: string | undefined;
  readonly log: Log;
}

/** Returns the cluster's directory if it is the parent of the master's directory, as with `trimast up` and `trimast master`. */
export const enclosingClusterDir = ({ dataDir, clusterDir }: MasterStartContext): string | undefined =>
  clusterDir !== undefined && resolve(clusterDir) === dirname(resolve(dataDir)) ? clusterDir : undefined;

/** Returns the suggested fix for a problem, using the commands that match how this master was started. */
export function suggestFixForMaster(problem: Problem, context: MasterStartContext): string {
  const { spec, dataDir, advice } = context;
  const clusterDir = enclosingClusterDir(context);
  const kind = advice?.kind ?? (clusterDir === undefined ? "etcd" : detectClusterKind(clusterDir, "master"));
  return advise(problem, kind, { ...advice, name: spec.name, dataDir: clusterDir ?? dataDir, peerUrls: spec.advertisePeerUrls });
}
