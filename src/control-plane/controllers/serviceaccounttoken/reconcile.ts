import { RESOURCES, type Secret, type ServiceAccount } from "../../../kube/api/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching, watchingRootCa } from "../framework/types.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { accountOf, filled, isMeant, TOKEN_TYPE } from "./plan.ts";

/** Fills token secrets of service accounts, and deletes those whose account no longer exists. */
export const serviceAccountTokenRow: ControllerDefinition = {
  name: "serviceaccount-token",
  // The one controller that Kubernetes runs as the manager itself.
  account: "",
  workers: 5,
  reads: [RESOURCES.serviceAccounts, RESOURCES.secrets],
  create,
};

const keyOf = ({ metadata }: { readonly metadata: { readonly namespace?: string; readonly name: string } }): string =>
  `${metadata.namespace}/${metadata.name}`;

function create({ informers, client, options }: ControllerContext): RunningController {
  const accounts = informers.of<ServiceAccount>(RESOURCES.serviceAccounts);
  const secrets = informers.of<Secret>(RESOURCES.secrets);
  /** Asks the apiserver before it gives up: an outdated cache must not cause the deletion of a secret. */
  async function accountFor(namespace: string, secret: Secret): Promise<ServiceAccount | undefined> {
    const wanted = accountOf(secret);
    if (wanted === undefined || wanted.name === "") return undefined;
    const known = accounts.lister.named(namespace, wanted.name);
    if (known !== undefined && isMeant(known, wanted)) return known;
    const live = await client
      .resource<ServiceAccount>(RESOURCES.serviceAccounts, namespace)
      .get(wanted.name)
      .catch(ignoreNotFoundOrConflict);
    return live !== undefined && isMeant(live, wanted) ? live : undefined;
  }
  async function forget(namespace: string, name: string): Promise<void> {
    const of = client.resource<ServiceAccount>(RESOURCES.serviceAccounts, namespace);
    for (const account of accounts.lister.inNamespace(namespace)) {
      if (!account.secrets?.some((s) => s.name === name)) continue;
      await of.update({ ...account, secrets: account.secrets.filter((s) => s.name !== name) }).catch(ignoreNotFoundOrConflict);
    }
  }
  return {
    watches: [
      watchingRootCa(options, () => secrets.lister.list().flatMap((secret) => (secret.type === TOKEN_TYPE ? [keyOf(secret)] : []))),
      watching(secrets, (secret) => (secret.type === TOKEN_TYPE ? [keyOf(secret)] : undefined)),
      watching(accounts, (account, { kind }) =>
        kind !== "delete"
          ? undefined
          : secrets.lister
              .inNamespace(account.metadata.namespace ?? "")
              .filter((s) => accountOf(s)?.name === account.metadata.name)
              .map(keyOf),
      ),
    ],
    reconcile: async (key) => {
      const { rootCa, signToken } = options;
      if (rootCa === undefined || signToken === undefined) return undefined;
      const [namespace = "", name = ""] = key.split("/");
      const secret = secrets.lister.named(namespace, name);
      if (secret === undefined) return void (await forget(namespace, name));
      const of = client.resource<Secret>(RESOURCES.secrets, namespace);
      const account = await accountFor(namespace, secret);
      if (account === undefined) {
        await of.delete(name, { preconditions: { uid: secret.metadata.uid } }).catch(ignoreNotFoundOrConflict);
        return undefined;
      }
      const whole = filled(secret, account, { rootCa, sign: signToken });
      // If another writer was faster, its change triggers the next reconcile.
      if (whole !== undefined) await of.update(whole).catch(ignoreNotFoundOrConflict);
      return undefined;
    },
  };
}
