import { isObject, type JsonObject } from "../../../../kube/meta/index.ts";
import { Section } from "../../authentication/index.ts";
import {
  EVENT_LIMIT_TYPES,
  type EventLimit,
  type LimitedResource,
  type NodeSelectorSettings,
  readLabels,
  type Toleration,
  type TolerationSettings,
} from "../index.ts";
import type { AdmissionFile, Source } from "./config.ts";
import { versioned } from "./versioned.ts";

const SELECTORS = "podNodeSelectorPluginConfig";
const USUAL = "clusterDefaultNodeSelector";
/** A mapping from namespaces to lists of labels, beside one that counts for the others. */
export function nodeSelectorsOf({ value, at }: Source): NodeSelectorSettings {
  const top = new Section(value, [SELECTORS], at);
  const written = top.value(SELECTORS) ?? {};
  const names = isObject(written) ? Object.keys(written) : top.refuseField(SELECTORS, "write a mapping");
  const section = top.section(SELECTORS, names);
  const labels = (name: string) => readLabels(section.text(name)) ?? section.refuseField(name, "write labels such as disk=ssd,zone=a");
  return {
    usual: names.includes(USUAL) ? labels(USUAL) : {},
    allowed: new Map(names.filter((name) => name !== USUAL).map((name) => [name, labels(name)])),
  };
}

const TOLERATION = ["key", "operator", "value", "effect", "tolerationSeconds"];
export function tolerationsOf(source: Source): TolerationSettings {
  const versions = ["podtolerationrestriction.admission.k8s.io/v1alpha1"];
  const top = versioned(source, "Configuration", versions, ["default", "whitelist"]);
  const list = (key: string): readonly Toleration[] =>
    top.sections(key, TOLERATION).map((toleration) => {
      const entries = TOLERATION.flatMap((field) => {
        const value = field === "tolerationSeconds" ? toleration.value(field) : toleration.text(field) || undefined;
        return value === undefined ? [] : [[field, value] as const];
      });
      return { operator: "Equal", ...Object.fromEntries(entries) };
    });
  return { default: list("default"), whitelist: list("whitelist") };
}

const BUCKETS = 4_096;
export function eventLimitsOf(source: Source): readonly EventLimit[] {
  const top = versioned(source, "Configuration", ["eventratelimit.admission.k8s.io/v1alpha1"], ["limits"]);
  const limits = top.sections("limits", ["type", "qps", "burst", "cacheSize"]);
  if (limits.length === 0) top.refuseField("limits", "name at least one");
  return limits.map((limit) => {
    const type = EVENT_LIMIT_TYPES.find((one) => one === limit.text("type"));
    if (type === undefined) return limit.refuseField("type", `write ${EVENT_LIMIT_TYPES.join(", ")}`);
    return { type, qps: countIn(limit, "qps"), burst: countIn(limit, "burst"), cacheSize: countIn(limit, "cacheSize", BUCKETS) };
  });
}
function countIn(section: Section, key: string, absent?: number): number {
  const value = section.value(key) || absent;
  return typeof value === "number" && Number.isSafeInteger(value) && value > 0 ? value : section.refuseField(key, "write a number above 0");
}

const MINUTE_MS = 60_000;
/** An image policy's times: -1 turns them off, and 0 stands for the usual one. */
const TIMES = {
  allowTTL: { unitMs: 1_000, usualMs: 5 * MINUTE_MS, mostMs: 30 * MINUTE_MS },
  denyTTL: { unitMs: 1_000, usualMs: 30_000, mostMs: 30 * MINUTE_MS },
  retryBackoff: { unitMs: 1, usualMs: 500, mostMs: 5 * MINUTE_MS },
} as const;
export function imagePolicyOf({ value, at }: Source): Partial<AdmissionFile> {
  const top = new Section(value, ["imagePolicy"], at);
  const policy = top.section("imagePolicy", ["kubeConfigFile", "defaultAllow", ...Object.keys(TIMES)]);
  const time = (key: keyof typeof TIMES): number => {
    const { unitMs, usualMs, mostMs } = TIMES[key];
    const written = policy.value(key) ?? 0;
    if (written === -1) return 0;
    if (written === 0) return usualMs;
    const ms = typeof written === "number" ? written * unitMs : Number.NaN;
    return ms > 0 && ms <= mostMs ? ms : policy.refuseField(key, `write a number up to ${mostMs / unitMs}`);
  };
  return {
    imagePolicyAt: policy.requiredText("kubeConfigFile", "name a kubeconfig"),
    imagePolicy: {
      allowedMs: time("allowTTL"),
      refusedMs: time("denyTTL"),
      retryMs: time("retryBackoff"),
      allowsWithoutAnswer: policy.flag("defaultAllow", false),
    },
  };
}

export function limitedResourcesOf(source: Source): readonly LimitedResource[] {
  const { kind } = isObject(source.value) ? source.value : {};
  const [name, versions] =
    kind === "Configuration"
      ? ["Configuration", ["v1beta1", "v1alpha1"].map((version) => `resourcequota.admission.k8s.io/${version}`)]
      : ["ResourceQuotaConfiguration", ["apiserver.config.k8s.io/v1"]];
  const top = versioned(source, name as string, versions as string[], ["limitedResources"]);
  return top.sections("limitedResources", ["apiGroup", "resource", "matchContains", "matchScopes"]).map((limited) => ({
    group: limited.text("apiGroup"),
    resource: limited.requiredText("resource", "name a resource"),
    matchContains: limited.texts("matchContains"),
    matchScopes: limited.sections("matchScopes", ["scopeName", "operator", "values"]).map(
      (scope): JsonObject => ({
        scopeName: scope.requiredText("scopeName"),
        operator: scope.requiredText("operator"),
        values: [...scope.texts("values")],
      }),
    ),
  }));
}
