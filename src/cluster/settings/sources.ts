import type { Provenance, SettingsLayer } from "./layers.ts";
import type { ClusterSpec } from "./spec.ts";

/** The inputs from which `resolveSpec` computes the settings of a cluster that is starting. */
export interface SpecSources {
  /**
   * The command that starts the cluster. `trimast up` starts a whole cluster. It remembers the flags of earlier runs, and has defaults
   * for the API addresses and the number of simulated nodes. `trimast master` starts one master. It has no such defaults, and ignores
   * the stored values if it is given a configuration file.
   */
  readonly command: "up" | "master";
  /** The requested spec. If `isFromFile` is false, only its list of masters is used. */
  readonly requested: ClusterSpec;
  /** True if `requested` was read from a configuration file. */
  readonly isFromFile: boolean;
  /** True if the user specified no file, so that the package's default file is used. That file may not weaken a security setting. */
  readonly isBuiltInFile?: boolean;
  /** The settings from flags and environment variables. */
  readonly flags?: SettingsLayer;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly wantsAutoPorts?: boolean;
  /** The settings with which the cluster was created, or those in the backup that it is restored from. They override only the defaults. */
  readonly inherited?: SettingsLayer;
  /** The settings that were stored in the data directory when the cluster last started, and where each of them came from. */
  readonly stored?: { readonly spec: ClusterSpec; readonly provenance?: Provenance | undefined } | undefined;
}
