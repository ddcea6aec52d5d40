import { encodeJson } from "../../lib/base/index.ts";
import { labelValueErrors, qualifiedNameErrors } from "./names.ts";
import { asInt64, parseQuantity, QuantityError, signOf } from "./quantity.ts";

// Users describe hollow nodes in the same terms on the command line, in the cluster's file and in tests.

export interface NodeSettings {
  /** A quantity such as 4 or "500m". The default is 32. */
  readonly cpu?: string | number;
  /** A quantity such as "16Gi". The default is 256Gi. */
  readonly memory?: string | number;
  /** The number of pods that fit. The default is 110. */
  readonly pods?: string | number;
  /** Further capacity, such as `{ "nvidia.com/gpu": 8 }`. */
  readonly resources?: Readonly<Record<string, string | number>>;
  readonly labels?: Readonly<Record<string, string>>;
  /** Each is written as for `kubectl taint`, such as "gpu=true:NoSchedule". */
  readonly taints?: readonly string[];
  /** By default, nodes are in zone-a, zone-b and zone-c in turn. */
  readonly zone?: string;
}

export const NODE_SETTINGS = ["cpu", "memory", "pods", "resources", "labels", "taints", "zone"] as const satisfies (keyof NodeSettings)[];
export const ZONE_LABEL = "topology.kubernetes.io/zone";
const DEFAULT_ZONES = ["zone-a", "zone-b", "zone-c"] as const;
const TAINT_EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;
/** Trimast finds its hollow nodes and their volumes by these. */
const RESERVED_LABELS = ["trimast.dev/hollow", "kubernetes.io/hostname"];

/** Returns the zone of the node with this number, which counts from 1. */
export const zoneOfNode = (number: number, { zone }: NodeSettings): string =>
  zone ?? (DEFAULT_ZONES[(number - 1) % DEFAULT_ZONES.length] as string);

const ZONE_PREFIX = "zone=";
/** A fault names a hollow node as "node-2", and all those of a zone as "zone=zone-a". */
export const isNodeVictim = (victim: string): boolean => /^node-[1-9]\d*$/.test(victim) || victim.startsWith(ZONE_PREFIX);
export const toZoneVictim = (zone: string): string => `${ZONE_PREFIX}${zone}`;

export interface NodeTaint {
  readonly key: string;
  readonly value?: string;
  readonly effect: (typeof TAINT_EFFECTS)[number];
}

/** Returns undefined unless the text has the form KEY[=VALUE]:EFFECT. */
export function parseTaint(text: string): NodeTaint | undefined {
  const [, key = "", value = "", name] = /^([^=:]+)(?:=([^=:]*))?:(\w+)$/.exec(text) ?? [];
  const effect = TAINT_EFFECTS.find((each) => each === name);
  if (effect === undefined || qualifiedNameErrors(key).length > 0 || labelValueErrors(value).length > 0) return undefined;
  return { key, ...(value !== "" && { value }), effect };
}

function findAmountProblem(amount: unknown, { isWhole }: { readonly isWhole: boolean }): string | undefined {
  try {
    const quantity = parseQuantity(typeof amount === "string" || typeof amount === "number" ? String(amount) : "");
    if (signOf(quantity) < 0) return `${amount} is negative`;
    return isWhole && asInt64(quantity) === undefined ? `${amount} is not a whole number` : undefined;
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    return `${encodeJson(amount)} is not a quantity such as 4, 500m or 16Gi`;
  }
}

function findResourceProblem(name: string, amount: unknown): string | undefined {
  if (["cpu", "memory", "pods"].includes(name)) return `${name} has a setting of its own`;
  const isExtended = name.includes("/");
  const isValid = qualifiedNameErrors(name).length === 0 && (isExtended || name === "ephemeral-storage" || name.startsWith("hugepages-"));
  if (!isValid) return `${JSON.stringify(name)} is not a resource such as nvidia.com/gpu, hugepages-2Mi or ephemeral-storage`;
  return findAmountProblem(amount, { isWhole: isExtended });
}

function findLabelProblem(key: string, value: unknown): string | undefined {
  if (key === ZONE_LABEL) return `${key} is set by the zone`;
  if (RESERVED_LABELS.includes(key)) return `${key} cannot be changed`;
  const [why] = typeof value === "string" ? [...qualifiedNameErrors(key), ...labelValueErrors(value)] : ["its value must be a string"];
  return why && `${key}=${value}: ${why}`;
}

function findTaintsProblem(taints: unknown): string | undefined {
  if (!Array.isArray(taints)) return "write a list";
  const seen = new Set<string>();
  for (const text of taints) {
    const taint = typeof text === "string" ? parseTaint(text) : undefined;
    if (taint === undefined) return `${encodeJson(text)} is not KEY[=VALUE]:EFFECT, with one of ${TAINT_EFFECTS.join(", ")}`;
    if (seen.size === seen.add(`${taint.key}:${taint.effect}`).size) return `${taint.key}:${taint.effect} is given twice`;
  }
  return undefined;
}

const eachPair =
  (find: (key: string, value: unknown) => string | undefined) =>
  (pairs: unknown): string | undefined =>
    typeof pairs !== "object" || pairs === null || Array.isArray(pairs)
      ? "write a mapping of names to values"
      : Object.entries(pairs)
          .map(([key, value]) => find(key, value))
          .find((problem) => problem !== undefined);

const CHECKS: Readonly<Record<keyof NodeSettings, (value: unknown) => string | undefined>> = {
  cpu: (amount) => findAmountProblem(amount, { isWhole: false }),
  memory: (amount) => findAmountProblem(amount, { isWhole: false }),
  pods: (amount) => findAmountProblem(amount, { isWhole: true }),
  resources: eachPair(findResourceProblem),
  labels: eachPair(findLabelProblem),
  taints: findTaintsProblem,
  zone: (zone) => (typeof zone === "string" && zone !== "" ? labelValueErrors(zone)[0] : "write a name such as eu-west-1a"),
};

/** Returns the first setting that the API would refuse in a Node, or undefined if all are valid. */
export function findNodeSettingsProblem(
  settings: NodeSettings,
): { readonly setting: keyof NodeSettings; readonly why: string } | undefined {
  for (const setting of NODE_SETTINGS) {
    const why = settings[setting] === undefined ? undefined : CHECKS[setting](settings[setting]);
    if (why !== undefined) return { setting, why };
  }
  return undefined;
}
