import type { MasterArguments, ServiceCommand } from "../../../cluster/settings/index.ts";

// A master (a control-plane process with a store member) can be launched in three ways. The launch mode determines
// which features are available, such as automatic backups and remote restarts.

type StartedBy =
  /**
   * Started by `trimast etcd` or embedded as a library. There is no cluster directory, so there are no backups,
   * certificate renewals or key rotations.
   */
  | { readonly kind: "standalone"; readonly clusterDir?: undefined }
  /** Started by `trimast up`, `start` or `init`. The master is not restarted when it exits. */
  | { readonly kind: "command"; readonly clusterDir: string }
  /** Started by a service manager such as systemd, which also restarts it. `clusterDir` is undefined only for library callers. */
  | { readonly kind: "service"; readonly command: ServiceCommand; readonly clusterDir: string | undefined };

/** If `identityFromData` is true, the member's ID is taken from its existing data rather than from the configuration. */
export type LaunchMode = StartedBy & { readonly identityFromData: boolean };

/**
 * The same information in its public form, which the library API and the on-disk argument files use. `dataDecides` is the public name
 * of `identityFromData`.
 */
export type LaunchFields = Pick<MasterArguments, "dataDecides" | "service" | "clusterDir">;

export function toLaunchMode({ dataDecides: identityFromData = false, service, clusterDir }: LaunchFields): LaunchMode {
  if (service !== undefined) return { kind: "service", command: service, clusterDir, identityFromData };
  return clusterDir === undefined ? { kind: "standalone", identityFromData } : { kind: "command", clusterDir, identityFromData };
}

export const getServiceCommand = (mode: LaunchMode): ServiceCommand | undefined => (mode.kind === "service" ? mode.command : undefined);
