import type { MasterArguments, ServiceCommand } from "../../../cluster/settings/index.js";

type StartedBy =
  /** `trimast etcd` and embedded stores: no cluster directory, so no backups, renewals or rotations. */
  | { readonly kind: "standalone"; readonly clusterDir?: undefined }
  /** Started by `up`, `start` or `init`. It stays down when it ends. */
  | { readonly kind: "command"; readonly clusterDir: string }
  /** A service manager starts it again. Only programs leave out the directory. */
  | { readonly kind: "service"; readonly command: ServiceCommand; readonly clusterDir: string | undefined };

/** `identityFromData`: existing data identifies the member, whatever the configuration says. */
export type StartKind = StartedBy & { readonly identityFromData: boolean };

/** The form that programs and the arguments files of every release have. */
export type StartFields = Pick<MasterArguments, "dataDecides" | "service" | "clusterDir">;

export function startKindOf({ dataDecides: identityFromData = false, service, clusterDir }: StartFields): StartKind {
  if (service !== undefined) return { kind: "service", command: service, clusterDir, identityFromData };
  return clusterDir === undefined ? { kind: "standalone", identityFromData } : { kind: "command", clusterDir, identityFromData };
}

export const serviceOf = (start: StartKind): ServiceCommand | undefined => (start.kind === "service" ? start.command : undefined);
