import { type Bytes, utf8Text } from "../../../src/lib/base/index.ts";
import { decodeBody, decodeEnvelope } from "../../../src/store/etcd/member/commands.ts";
import { type Change, KIND_NAMES, type KindName, type Proposal, type Selector, type State } from "./history.ts";

export const NAMESPACE = "writes";
export const GROUP = "example.com";
export const COLORS = ["red", "green", "blue"] as const;
export const NODES = ["node-0", "node-1", "node-2"] as const;

/** Both kinds have a status subresource and the selectable field `spec.nodeName`. A pod takes two changes to delete. */
export const KINDS = {
  pods: {
    path: `/api/v1/namespaces/${NAMESPACE}/pods`,
    prefix: `/registry/pods/${NAMESPACE}/`,
    type: { apiVersion: "v1", kind: "Pod" },
    spec: { containers: [{ name: "c", image: "c" }], automountServiceAccountToken: false, terminationGracePeriodSeconds: 0 },
  },
  things: {
    path: `/apis/${GROUP}/v1/namespaces/${NAMESPACE}/things`,
    prefix: `/registry/${GROUP}/things/${NAMESPACE}/`,
    type: { apiVersion: `${GROUP}/v1`, kind: "Thing" },
    spec: {},
  },
} as const satisfies Record<KindName, unknown>;

/** The fields that the workload reads from an object, or from the Status that a DELETE returns. */
export interface ApiObject {
  readonly metadata: {
    readonly name?: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly continue?: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: { readonly nodeName?: string };
  readonly status?: { readonly message?: string };
  readonly details?: { readonly name?: string; readonly uid?: string };
  readonly items?: readonly ApiObject[];
}

export const stateOf = ({ metadata, spec, status, details }: ApiObject, revision = Number(metadata.resourceVersion ?? 0)): State => ({
  name: metadata.name ?? details?.name ?? "",
  uid: metadata.uid ?? details?.uid ?? "",
  revision,
  mark: metadata.annotations?.["mark"] ?? "",
  statusMark: status?.message ?? "",
  color: metadata.labels?.["color"] ?? "",
  node: spec?.nodeName ?? "",
  isTerminating: metadata.deletionTimestamp !== undefined,
});

/** Selects the store's changes that affect the workload's objects. `value` is undefined for a deleted key. */
export function changesOf(
  all: readonly { readonly key: string; readonly revision: number; readonly value: string | undefined; readonly notBeforeMs?: number }[],
): readonly Change[] {
  return all.flatMap(({ key, revision, value, notBeforeMs = 0 }) => {
    const kind = KIND_NAMES.find((name) => key.startsWith(KINDS[name].prefix));
    if (kind === undefined) return [];
    const state = value === undefined ? undefined : stateOf(JSON.parse(value), revision);
    return [{ kind, name: key.slice(KINDS[kind].prefix.length), revision, state, notBeforeMs }];
  });
}

/** Extracts the workload's write from a Raft entry, if it contains one. */
export function proposalsIn(data: Bytes, atMs: number): readonly Proposal[] {
  const command = decodeBody(decodeEnvelope(data));
  if (command.kind !== "txn") return [];
  const [write, compare] = [command.success[0], command.compare[0]];
  const target = compare?.result === "equal" ? compare.target : undefined;
  if (target?.kind !== "mod" || (write?.kind !== "put" && write?.kind !== "deleteRange")) return [];
  const value = write.kind === "put" ? utf8Text(write.value) : undefined;
  const changes = changesOf([{ key: utf8Text(write.key), revision: 0, value }]);
  return changes.map(({ kind, name, state }) => ({ kind, name, state, base: target.number, atMs }));
}

export interface Look {
  readonly kind: KindName;
  readonly role: "named" | "generated" | "crowd";
  /** Determines what stays fixed when an object is recreated: its node, and whether webhooks see its creates and updates. */
  readonly index: number;
  readonly color: string;
}
export const nameOf = ({ role, index }: Pick<Look, "role" | "index">): string => `${role}-${index}`;
/** The number of names that calls compete for. The first has webhooks only for deletion, to cover the write path that never waits. */
export const NAMED = 3;

/** This object is never deleted. Only the writes sent at the start of a fault (`Writers.volley`) change it. */
export const steadyLook = (kind: KindName): Look => ({ kind, role: "crowd", index: 0, color: COLORS[0] });

export function objectOf(look: Look, mark: string): object {
  const { kind, role, index, color } = look;
  const name = role === "generated" ? { generateName: "generated-" } : { name: nameOf(look) };
  const labels = { role, color, ...(role !== "crowd" && index > 0 && { reviewed: "yes" }) };
  const spec = { ...KINDS[kind].spec, nodeName: NODES[index % NODES.length] };
  return { ...KINDS[kind].type, metadata: { ...name, labels, annotations: { mark } }, spec };
}

export function selectorQuery({ name, color, node }: Selector): Record<string, string> {
  const fields = [...(name === undefined ? [] : [`metadata.name=${name}`]), ...(node === undefined ? [] : [`spec.nodeName=${node}`])];
  return { ...(color !== undefined && { labelSelector: `color=${color}` }), ...(fields.length > 0 && { fieldSelector: fields.join(",") }) };
}
export const withQuery = (path: string, query: Readonly<Record<string, string>>): string =>
  Object.keys(query).length === 0 ? path : `${path}${path.includes("?") ? "&" : "?"}${new URLSearchParams(query)}`;
