import { dirname, resolve } from "node:path";
import { detectClusterKind } from "../../../cluster/directory/index.ts";
import {
  advise,
  type ClusterKind,
  type ClusterSpec,
  type MasterArguments,
  type MasterSpec,
  type Problem,
} from "../../../cluster/settings/index.ts";
import type { Log } from "../../../lib/host/index.ts";

/**
 * The configuration and directories of a master (control-plane process) that is starting.
 *
 * The inherited `advice` field is used only to write the commands that error messages suggest. `advice.config` is the path that was
 * passed to --config, and `advice.kind` overrides the detection of how the cluster was started.
 */
export interface MasterStartContext extends Pick<MasterArguments, "advice"> {
  /** The configuration of the whole cluster. */
  readonly cluster: ClusterSpec;
  /** The configuration of this master. */
  readonly spec: MasterSpec;
  /** The master's own directory. */
  readonly dataDir: string;
  /**
   * The directory with the cluster-wide files, such as cluster.json. It is undefined if only the store runs, as with `trimast etcd` or
   * a store that is embedded as a library.
   */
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
  const clusterKind = advice?.kind ?? detectStartCommand(clusterDir);
  return advise(problem, clusterKind, { ...advice, name: spec.name, dataDir: clusterDir ?? dataDir, peerUrls: spec.advertisePeerUrls });
}

/** A member without a cluster directory was started by `trimast etcd`. */
const detectStartCommand = (clusterDir: string | undefined): ClusterKind =>
  clusterDir === undefined ? "etcd" : detectClusterKind(clusterDir, /* fallback */ "master");
