import type { Container, Pod, ResourceFieldSelector } from "../../../kube/api/index.ts";
import { asWhole, parseQuantity, type Quantity, scaledValue } from "../../../kube/meta/index.ts";
import { trimEndOf } from "../../../lib/base/index.ts";
import { ConfigError } from "./config-error.ts";

/** What the downward API tells besides the pod itself. */
export interface NodeView {
  /** The first one is that of the cluster's first family. */
  readonly hostIps: readonly string[];
  readonly podIps: readonly string[];
  readonly allocatable: Readonly<Record<string, string>>;
}

const PLAIN: Readonly<Record<string, (pod: Pod, node: NodeView) => string>> = {
  "metadata.name": (pod) => pod.metadata.name,
  "metadata.namespace": (pod) => pod.metadata.namespace ?? "",
  "metadata.uid": (pod) => pod.metadata.uid,
  "metadata.labels": (pod) => quotedLines(pod.metadata.labels ?? {}),
  "metadata.annotations": (pod) => quotedLines({ ...kubeletNotes(pod), ...pod.metadata.annotations }),
  "spec.nodeName": (pod) => pod.spec.nodeName ?? "",
  "spec.serviceAccountName": (pod) => pod.spec.serviceAccountName ?? "",
  "status.hostIP": (_pod, { hostIps }) => hostIps[0] ?? "",
  "status.hostIPs": (_pod, { hostIps }) => hostIps.join(","),
  "status.podIP": (_pod, { podIps }) => podIps[0] ?? "",
  "status.podIPs": (_pod, { podIps }) => podIps.join(","),
};
/** A kubelet adds to its own copy of a pod where it comes from, and since when: those of files say it in the API too. */
const kubeletNotes = ({ metadata }: Pod): Readonly<Record<string, string>> => ({
  "kubernetes.io/config.seen": metadata.creationTimestamp ?? "",
  "kubernetes.io/config.source": "api",
});
const quotedLines = (values: Readonly<Record<string, string>>): string =>
  Object.keys(values)
    .sort()
    .map((key) => `${key}=${JSON.stringify(values[key])}`)
    .join("\n");

/** The value of a fieldRef: a path, or one entry of the labels or annotations. */
export function fieldText(pod: Pod, path: string, node: NodeView): string {
  const entry = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(path);
  if (entry !== null) return pod.metadata[entry[1] as "labels" | "annotations"]?.[entry[2] as string] ?? "";
  const read = PLAIN[path];
  if (read === undefined) throw new ConfigError(`unsupported fieldPath: ${path}`);
  return read(pod, node);
}

/** The value of a resourceFieldRef in its divisor's unit, rounded up. Without a limit the node's allocatable counts, without a request 0. */
export function resourceText(container: Container, { resource, divisor }: ResourceFieldSelector, node: NodeView): string {
  const [kind, name = ""] = resource.split(/\.(.*)/s);
  const own = kind === "limits" ? container.resources?.limits : container.resources?.requests;
  const text = own?.[name] ?? (kind === "limits" ? node.allocatable[name] : undefined) ?? "0";
  const unit = parseQuantity(divisor === undefined || divisor === "0" ? "1" : divisor);
  return String(dividedUp(parseQuantity(text), unit));
}
const NANO = -9;
function dividedUp(amount: Quantity, unit: Quantity): bigint {
  const parts = scaledValue(unit, NANO);
  return (scaledValue(amount, NANO) + parts - 1n) / parts;
}

export const wholeOf = (text: string | undefined): number => (text === undefined ? 0 : Number(asWhole(parseQuantity(text))));

/** The longest label of a host name that Linux and DNS take. */
const LABEL_LENGTH_MAX = 63;
/** A pod's name as a host name. */
export const shortened = (name: string): string => trimEndOf(name.slice(0, LABEL_LENGTH_MAX), "-.");
