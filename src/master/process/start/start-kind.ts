import type { MasterArguments, ServiceCommand } from "../../../cluster/settings/index.js";

// A master (a control-plane process with a store member) can be started in three ways. The way decides which features
// it has, such as backups and restarts on request.

type StartedBy =
  /** Started by `trimast etcd` or as an embedded store. There is no cluster directory, and thus no backups, renewals or rotations. */
  | { readonly kind: "standalone"; readonly clusterDir?: undefined }
  /** Started by `up`, `start` or `init`. Nothing restarts the master when it exits. */
  | { readonly kind: "command"; readonly clusterDir: string }
  /** Started by a service manager, which also restarts it. Only library callers omit the directory. */
  | { readonly kind: "service"; readonly command: ServiceCommand; readonly clusterDir: string | undefined };

/** If `identityFromData` is true, existing data identifies the member, regardless of the configuration. */
export type StartKind = StartedBy & { readonly identityFromData: boolean };

/** The representation that library callers and the argument files of every release use. */
export type StartFields = Pick<MasterArguments, "dataDecides" | "service" | "clusterDir">;

export function toStartKind({ dataDecides: identityFromData = false, service, clusterDir }: StartFields): StartKind {
  if (service !== undefined) return { kind: "service", command: service, clusterDir, identityFromData };
  return clusterDir === undefined ? { kind: "standalone", identityFromData } : { kind: "command", clusterDir, identityFromData };
}

export const serviceCommandOf = (start: StartKind): ServiceCommand | undefined => (start.kind === "service" ? start.command : undefined);
