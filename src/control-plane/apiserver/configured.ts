import type { Family } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import type { AdmissionPlugin } from "./admission/index.ts";
import { webhookPlugins } from "./admission/webhooks/index.ts";
import type { Admission } from "./admission-parts.ts";
import type { Authorizer } from "./chain/index.ts";
import { policyPlugins } from "./policies/index.ts";
import type { ObjectReader, ResourceTable } from "./resources/index.ts";
import type { Webhooks } from "./webhooks/index.ts";

interface ConfiguredParts {
  readonly reader: ObjectReader;
  readonly table: ResourceTable;
  readonly authorizers: readonly Authorizer[];
  readonly clock: Clock;
  readonly webhooks: Webhooks;
  /** With what webhooks for admission are asked. */
  readonly credentials?: Admission["webhooks"];
  /** Returns a number that changes with every change of objects of these resources. */
  readonly versionOf: (resources: readonly string[]) => () => number;
}
const both = (resource: string): readonly string[] => [`mutating${resource}`, `validating${resource}`];

/** What a cluster's own objects add to admission, in Kubernetes' order. */
export function configuredAdmission({ versionOf, ...parts }: ConfiguredParts): {
  readonly plugins: readonly AdmissionPlugin[];
  readonly families: () => readonly Family[];
} {
  const changes = versionOf([...both("admissionpolicies"), ...both("admissionpolicybindings")]);
  const policies = policyPlugins({ ...parts, changes });
  const webhooks = webhookPlugins({ ...parts, changes: versionOf(both("webhookconfigurations")) });
  return {
    plugins: [policies.mutating, webhooks.mutating, policies.validating, webhooks.validating],
    families: webhooks.families,
  };
}
