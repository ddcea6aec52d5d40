import { encodeJson, isObject, type Json, type JsonObject } from "../../../kube/meta/index.ts";

/** What autoscaling/v1 cannot say stands in annotations: metrics in a form of its own, behavior as Kubernetes' internal type is written. */

const part = (o: JsonObject, name: string): JsonObject => (isObject(o[name]) ? (o[name] as JsonObject) : {});
/** Without the fields that are undefined. */
function fields(all: Readonly<Record<string, Json | undefined>>): JsonObject {
  const some: JsonObject = {};
  for (const [name, value] of Object.entries(all)) if (value !== undefined) some[name] = value;
  return some;
}
const isZero = (amount: Json | undefined): boolean => amount === undefined || /^0*(\.0*)?$/.test(String(amount));

interface Form {
  /** From v2's source of a metric to v1's, and back. */
  readonly write: (source: JsonObject, prefix: "target" | "current") => JsonObject;
  readonly read: (source: JsonObject, prefix: "target" | "current") => JsonObject;
}
const named = (source: JsonObject, selector: string): JsonObject => {
  const metric = part(source, "metric");
  return fields({ metricName: metric["name"], [selector]: metric["selector"] });
};
const metricOf = (source: JsonObject, selector: string): JsonObject => fields({ name: source["metricName"], selector: source[selector] });

/** A resource metric of a container or a whole pod. */
const RESOURCE: Form = {
  write: (source, prefix) => {
    const { averageUtilization, averageValue } = part(source, prefix);
    const amount = prefix === "current" ? (averageValue ?? "0") : averageValue;
    return fields({
      name: source["name"],
      [`${prefix}AverageUtilization`]: averageUtilization,
      [`${prefix}AverageValue`]: amount,
      container: source["container"],
    });
  },
  read: (source, prefix) => {
    const averageUtilization = source[`${prefix}AverageUtilization`];
    const type = prefix === "current" ? undefined : averageUtilization === undefined ? "AverageValue" : "Utilization";
    const amounts = fields({ type, averageUtilization, averageValue: source[`${prefix}AverageValue`] });
    return fields({ name: source["name"], container: source["container"], [prefix]: amounts });
  },
};
const FORMS: Readonly<Record<string, Form>> = {
  resource: RESOURCE,
  containerResource: RESOURCE,
  pods: {
    write: (source, prefix) => ({
      ...named(source, "selector"),
      [`${prefix}AverageValue`]: part(source, prefix)["averageValue"] ?? "0",
    }),
    read: (source, prefix) => ({
      metric: metricOf(source, "selector"),
      [prefix]: fields({ type: prefix === "target" ? "AverageValue" : undefined, averageValue: source[`${prefix}AverageValue`] }),
    }),
  },
  object: {
    write: (source, prefix) => {
      const { value, averageValue } = part(source, prefix);
      const described = source["describedObject"];
      return fields({ target: described, ...named(source, "selector"), [`${prefix}Value`]: value ?? "0", averageValue });
    },
    read: (source, prefix) => {
      const { averageValue } = source;
      const value = source[`${prefix}Value`];
      // v1 cannot leave the value out: beside an average, zero means that there was none.
      const kept = averageValue !== undefined && prefix === "target" && isZero(value) ? undefined : value;
      const type = prefix === "current" ? undefined : averageValue === undefined ? "Value" : "AverageValue";
      return fields({
        describedObject: source["target"],
        metric: metricOf(source, "selector"),
        [prefix]: fields({ type, value: kept, averageValue }),
      });
    },
  },
  external: {
    write: (source, prefix) => {
      const { value, averageValue } = part(source, prefix);
      const amount = prefix === "current" ? (value ?? "0") : value;
      return fields({ ...named(source, "metricSelector"), [`${prefix}Value`]: amount, [`${prefix}AverageValue`]: averageValue });
    },
    read: (source, prefix) => {
      const [value, averageValue] = [source[`${prefix}Value`], source[`${prefix}AverageValue`]];
      const type = prefix === "current" ? undefined : value === undefined ? "AverageValue" : "Value";
      return { metric: metricOf(source, "metricSelector"), [prefix]: fields({ type, value, averageValue }) };
    },
  },
};

type Prefix = "target" | "current";
/** Earlier releases wrote v2's own form. */
const isOwnForm = (source: JsonObject, prefix: Prefix): boolean =>
  isObject(source["metric"]) || (isObject(source[prefix]) && !("kind" in (source[prefix] as JsonObject)));
function eachSource(metric: Json, convert: (form: Form, source: JsonObject) => JsonObject): Json {
  if (!isObject(metric)) return metric;
  const converted: JsonObject = {};
  for (const [name, value] of Object.entries(metric)) {
    const form = FORMS[name];
    converted[name] = form !== undefined && isObject(value) ? convert(form, value) : (value as Json);
  }
  return converted;
}
export const metricsToText = (metrics: readonly Json[], prefix: Prefix): string =>
  encodeJson(metrics.map((metric) => eachSource(metric, (form, source) => form.write(source, prefix))));
export const metricsFrom = (metrics: readonly Json[], prefix: Prefix): Json[] =>
  metrics.map((metric) => eachSource(metric, (form, source) => (isOwnForm(source, prefix) ? source : form.read(source, prefix))));

// ---------------------------------------------------------------- behavior

const RULES = ["StabilizationWindowSeconds", "SelectPolicy", "Policies", "Tolerance"] as const;
const POLICY = ["Type", "Value", "PeriodSeconds"] as const;
const lower = (name: string): string => `${name.charAt(0).toLowerCase()}${name.slice(1)}`;
/** Go prints each field of a type without JSON names, absent ones as null. */
const written = (names: readonly string[], from: JsonObject): JsonObject =>
  Object.fromEntries(names.map((name) => [name, from[lower(name)] ?? null]));

export function behaviorToText(behavior: JsonObject): string {
  const rules = (name: string): Json => {
    const own = behavior[name];
    if (!isObject(own)) return null;
    const policies = own["policies"];
    const all = written(RULES, own);
    if (Array.isArray(policies)) all["Policies"] = policies.map((policy) => (isObject(policy) ? written(POLICY, policy) : policy));
    return all;
  };
  return encodeJson({ ScaleUp: rules("scaleUp"), ScaleDown: rules("scaleDown") });
}
/** Go's reader ignores the case of names. undefined: it says nothing. */
export function behaviorFrom(value: Json): JsonObject | undefined {
  const read = lowered(value);
  return isObject(read) && Object.keys(read).length > 0 ? read : undefined;
}
function lowered(value: Json): Json {
  if (Array.isArray(value)) return value.map(lowered);
  if (!isObject(value)) return value;
  const named: JsonObject = {};
  for (const [name, inner] of Object.entries(value)) if (inner !== null) named[lower(name)] = lowered(inner as Json);
  return named;
}
