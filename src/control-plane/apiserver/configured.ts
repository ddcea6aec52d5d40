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
  readonly admission: Admission | undefined;
  /** Returns a number that changes with every change of objects of these resources. */
  readonly versionOf: (resources: readonly string[]) => () => number;
}
const both = (resource: string): readonly string[] => [`mutating${resource}`, `validating${resource}`];

/** Builds the admission plugins that are configured by API objects or static manifests, in Kubernetes' order. */
export function configuredAdmission({ versionOf, admission, ...others }: ConfiguredParts): {
  readonly plugins: readonly AdmissionPlugin[];
  readonly families: () => readonly Family[];
} {
  const { webhooks: credentials, manifests = [] } = admission ?? {};
  const staticObjects = (kind: string) => manifests.flatMap(({ objects }) => objects.filter((object) => object.kind === kind));
  const parts = { ...others, credentials, staticObjects };
  const changesOf = (resources: readonly string[]): (() => number) => {
    const ofApi = versionOf(resources);
    return manifests.length === 0 ? ofApi : () => manifests.reduce((sum, { generation }) => sum + generation, ofApi());
  };
  const policies = policyPlugins({ ...parts, changes: changesOf([...both("admissionpolicies"), ...both("admissionpolicybindings")]) });
  const webhooks = webhookPlugins({ ...parts, changes: changesOf(both("webhookconfigurations")) });
  return {
    plugins: [policies.mutating, webhooks.mutating, policies.validating, webhooks.validating],
    families: webhooks.families,
  };
}
