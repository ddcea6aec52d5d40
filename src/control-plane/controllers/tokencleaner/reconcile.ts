import { RESOURCES, type Secret } from "../../../kube/api/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { leftMs, TOKEN_NAMESPACE } from "./plan.ts";

/** Deletes tokens for joining machines once they have expired. The apiserver refuses them from that moment on. */
export const tokenCleanerRow: ControllerDefinition = {
  name: "token-cleaner",
  account: "token-cleaner",
  workers: 1,
  reads: [RESOURCES.secrets],
  create,
};

function create({ informers, client, clock }: ControllerContext): RunningController {
  const secrets = informers.of<Secret>(RESOURCES.secrets);
  return {
    watches: [
      watching(secrets, (secret, { kind }) =>
        kind === "delete" || leftMs(secret, clock.wallMs()) === undefined ? undefined : [secret.metadata.name],
      ),
    ],
    reconcile: async (name) => {
      const secret = secrets.lister.named(TOKEN_NAMESPACE, name);
      const left = secret === undefined ? undefined : leftMs(secret, clock.wallMs());
      if (secret === undefined || left === undefined || left > 0) return left;
      const { uid, resourceVersion } = secret.metadata;
      // The token's time may have been extended since the cache was updated.
      await client
        .resource<Secret>(RESOURCES.secrets, TOKEN_NAMESPACE)
        .delete(name, { preconditions: { uid, resourceVersion } })
        .catch(ignoreNotFoundOrConflict);
      return undefined;
    },
  };
}
