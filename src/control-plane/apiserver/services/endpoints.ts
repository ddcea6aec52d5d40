import { type KubeObject, StatusError } from "../../../kube/meta/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { deleteObject, type Registry, type Target } from "../registry/index.ts";
import type { ResourceTable } from "../resources/index.ts";

const SYSTEM = { name: "system:apiserver", uid: "", groups: ["system:masters"], extra: new Map() } as const;

interface EndpointsParts {
  readonly registry: () => Registry;
  readonly table: ResourceTable;
  readonly clock: Clock;
  readonly log: Log;
}
/** Deletes the Endpoints of a deleted service: a new service of its name must not begin with them. */
export const endpointsRemover =
  ({ registry, table, clock, log }: EndpointsParts) =>
  async ({ metadata }: KubeObject): Promise<void> => {
    const row = table.row("", "endpoints");
    const version = row?.versions[0];
    if (row === undefined || version === undefined) return;
    const { namespace = "", name = "" } = metadata;
    const target: Target = { row, version, namespace, name, part: undefined };
    const writer = { user: SYSTEM, fieldManager: "kube-apiserver", dryRun: false, nowMs: clock.wallMs(), warn: () => {} };
    try {
      await deleteObject(registry(), target, {}, writer, () => {});
    } catch (error) {
      if (error instanceof StatusError && error.status.reason === "NotFound") return;
      // The service is gone already. The controller of endpoints deletes them too.
      log.warn("cannot delete a service's endpoints", { service: `${namespace}/${name}`, why: String(error) });
    }
  };
