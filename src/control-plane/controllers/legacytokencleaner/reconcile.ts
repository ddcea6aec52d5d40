import { type ConfigMap, type Pod, RESOURCES, type Secret, type ServiceAccount } from "../../../kube/api/index.ts";
import type { ControllerContext, ControllerDefinition, RunningController } from "../framework/types.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { dateText, INVALID_SINCE, plan, recordedSinceMs, type TokenStep } from "./plan.ts";

const NAMESPACE = "kube-system";
/** The apiserver writes it when it begins to record uses. */
const RECORD = "kube-apiserver-legacy-service-account-token-tracking";
/** Source: --legacy-service-account-token-clean-up-period, and the controller's interval. */
const UNUSED_MS = 365 * 86_400_000;
const PERIOD_MS = 86_400_000;
const ALL = "tokens";

/** Makes service account tokens invalid that were not used for a year, and deletes them a year later. */
export const legacyTokenCleanerRow: ControllerDefinition = {
  name: "legacy-serviceaccount-token-cleaner",
  account: "legacy-service-account-token-cleaner",
  workers: 1,
  reads: [RESOURCES.secrets, RESOURCES.serviceAccounts, RESOURCES.pods],
  create,
};

function create({ informers, client, clock }: ControllerContext): RunningController {
  const secrets = informers.of<Secret>(RESOURCES.secrets);
  const accounts = informers.of<ServiceAccount>(RESOURCES.serviceAccounts);
  const pods = informers.of<Pod>(RESOURCES.pods);
  async function carryOut({ kind, secret }: TokenStep, nowMs: number): Promise<void> {
    const { name, namespace = "", uid, resourceVersion } = secret.metadata;
    const of = client.resource<Secret>(RESOURCES.secrets, namespace);
    const done =
      kind === "delete"
        ? // A use since the cache was updated has changed it.
          of.delete(name, { preconditions: { uid, resourceVersion } })
        : of.patch(name, "merge", { metadata: { uid, labels: { [INVALID_SINCE]: dateText(nowMs) } } });
    await done.catch(ignoreNotFoundOrConflict);
  }
  return {
    watches: [],
    begin: (enqueue) => enqueue(ALL),
    reconcile: async () => {
      const nowMs = clock.wallMs();
      const record = await client.resource<ConfigMap>(RESOURCES.configMaps, NAMESPACE).get(RECORD);
      const sinceMs = recordedSinceMs(record.data?.["since"]);
      if (sinceMs === undefined || nowMs < sinceMs + UNUSED_MS) return PERIOD_MS;
      const steps = plan(secrets.lister.list(), {
        nowMs,
        unusedMs: UNUSED_MS,
        accounts: (namespace) => accounts.lister.inNamespace(namespace),
        pods: (namespace) => pods.lister.inNamespace(namespace),
      });
      for (const step of steps) await carryOut(step, nowMs);
      return PERIOD_MS;
    },
  };
}
