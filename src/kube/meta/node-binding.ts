import { dnsSubdomainErrors } from "./names.ts";

/**
 * Binds a node name to the keys of one machine, so that no other machine can get a certificate for it. It is stored in
 * a ConfigMap, which nodes cannot write and which outlives the Node.
 */
export interface NodeBinding {
  /** Hashes of the machine's public keys, newest first. The name is free if the list is empty. */
  readonly keys: readonly string[];
  /** True if a machine with this name was removed. Certificates for the name are then valid only with one of `keys`. */
  readonly wasRemoved: boolean;
  /** The keys of removed machines, newest first. They must not be bound again, which would make their old certificates valid. */
  readonly revokedKeys: readonly string[];
}
export const NODE_BINDINGS = { namespace: "kube-system", prefix: "trimast-node.", label: "trimast.dev/node-binding" } as const;
/**
 * On a certificate renewal request, this holds the hash of the node's current key. It distinguishes two machines that
 * registered under the same name before names were bound to keys.
 */
export const CURRENT_KEY_ANNOTATION = "trimast.dev/current-key";

export const bindingName = (node: string): string => `${NODE_BINDINGS.prefix}${node}`;
/** False if the node's name would not give a valid ConfigMap name, for example because it is too long. */
export const canBind = (node: string): boolean => dnsSubdomainErrors(bindingName(node), false).length === 0;

export function readBinding(configMap: object | undefined): NodeBinding {
  const { data } = (configMap ?? {}) as { readonly data?: Readonly<Record<string, string>> };
  const readKeyList = (name: string): readonly string[] => (data?.[name] ?? "").split(/\s/).filter((key) => key !== "");
  return { keys: readKeyList("keys"), wasRemoved: data?.["wasRemoved"] === "true", revokedKeys: readKeyList("revokedKeys") };
}

export const toBindingConfigMap = (node: string, { keys, wasRemoved, revokedKeys }: NodeBinding) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: bindingName(node), namespace: NODE_BINDINGS.namespace, labels: { [NODE_BINDINGS.label]: "true" } },
  data: { keys: keys.join("\n"), wasRemoved: String(wasRemoved), revokedKeys: revokedKeys.join("\n") },
});
