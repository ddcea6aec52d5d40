import { dnsSubdomainErrors } from "./names.js";

/** Which machine a node's name belongs to. It is a ConfigMap, which nodes cannot write and which outlives the Node. */
export interface NodeBinding {
  /** Hashes of the machine's public keys, the newest first. Empty: the name is free. */
  readonly keys: readonly string[];
  /** A machine of this name was removed, so certificates for the name are valid only with one of `keys`. */
  readonly wasRemoved: boolean;
}
export const NODE_BINDINGS = { namespace: "kube-system", prefix: "trimast-node.", label: "trimast.dev/node-binding" } as const;
/** On a certificate request: this node never changes its key, so another key means another machine. */
export const KEEPS_KEY_ANNOTATION = "trimast.dev/keeps-key";

export const bindingName = (node: string): string => `${NODE_BINDINGS.prefix}${node}`;
export const canBind = (node: string): boolean => dnsSubdomainErrors(bindingName(node), false).length === 0;

export function readBinding(configMap: object | undefined): NodeBinding {
  const { data } = (configMap ?? {}) as { readonly data?: Readonly<Record<string, string>> };
  return { keys: (data?.["keys"] ?? "").split(/\s/).filter((key) => key !== ""), wasRemoved: data?.["wasRemoved"] === "true" };
}

export const bindingObject = (node: string, { keys, wasRemoved }: NodeBinding) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: bindingName(node), namespace: NODE_BINDINGS.namespace, labels: { [NODE_BINDINGS.label]: "true" } },
  data: { keys: keys.join("\n"), wasRemoved: String(wasRemoved) },
});
