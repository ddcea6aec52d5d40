import type { Deployment, ReplicaSet } from "../../../kube/api/index.ts";
import type { PlannedEvent } from "../framework/types.ts";
import { isBeingDeleted } from "../shared/pods.ts";
import { asRevision, maxRevision, ROLLBACK_TO, restoredAnnotations, revisionOf } from "./annotations.ts";
import { plain, sameTemplate } from "./plan.ts";

interface Rollback {
  /** The Deployment to write. It no longer has the annotation, even if the rollback is refused. */
  readonly updated: Deployment;
  readonly event: PlannedEvent;
}

/** Plans the rollback that the deprecated annotation requests, if any. Revision 0 means the previous one. */
export function planRollback(d: Deployment, sets: readonly ReplicaSet[]): Rollback | undefined {
  const { [ROLLBACK_TO]: text, ...annotations } = d.metadata.annotations ?? {};
  const requested = asRevision(text);
  if (requested === undefined || d.spec.paused || isBeingDeleted(d)) return undefined;
  const refuse = (reason: string, message: string): Rollback => ({
    updated: { ...d, metadata: { ...d.metadata, annotations } },
    event: { type: "Warning", reason, message },
  });
  const old = sets.filter((set) => !sameTemplate(set.spec.template, d.spec.template));
  const revision = requested === 0n ? maxRevision(old) : requested;
  if (revision === 0n) return refuse("DeploymentRollbackRevisionNotFound", "Unable to find last revision.");
  const target = sets.find((set) => revisionOf(set) === revision);
  if (target === undefined) return refuse("DeploymentRollbackRevisionNotFound", "Unable to find the revision to rollback to.");
  const { name } = d.metadata;
  if (!old.includes(target))
    return refuse(
      "DeploymentRollbackTemplateUnchanged",
      `The rollback revision contains the same template as current deployment "${name}"`,
    );
  const metadata = { ...d.metadata, annotations: restoredAnnotations(annotations, target) };
  return {
    updated: { ...d, metadata, spec: { ...d.spec, template: plain(target.spec.template) } },
    event: { type: "Normal", reason: "DeploymentRollback", message: `Rolled back deployment "${name}" to revision ${revision}` },
  };
}
