// Packs the shape of every built-in kind, one line for each message. src/kube/schema/messages.ts reads the format.
// It holds only facts: names, numbers, types and flags, and no descriptions.
import { assertDefined } from "../../src/lib/base/index.ts";
import { source } from "./checkout.ts";
import { type Field, openapiName, type Schema } from "./source.ts";
import { HEADER, type Output } from "./tables.ts";

const { fields, openapi, objects } = source;
const fieldsOf = (message: string) => assertDefined(fields[message], `the message ${message}`);
type Table = Record<string, string>;
const META = "k8s.io.apimachinery.pkg.apis.meta.v1";

/** Types with a JSON form of their own. */
const SPECIAL: Table = {
  [`${META}.Time`]: "t",
  [`${META}.MicroTime`]: "u",
  [`${META}.Duration`]: "D",
  [`${META}.FieldsV1`]: "a",
  "k8s.io.apimachinery.pkg.api.resource.Quantity": "q",
  "k8s.io.apimachinery.pkg.util.intstr.IntOrString": "o",
  "k8s.io.apimachinery.pkg.runtime.RawExtension": "a",
};
for (const v of ["v1", "v1beta1"]) {
  const p = `k8s.io.apiextensions_apiserver.pkg.apis.apiextensions.${v}`;
  SPECIAL[`${p}.JSON`] = "a";
  SPECIAL[`${p}.JSONSchemaPropsOrArray`] = "A";
  SPECIAL[`${p}.JSONSchemaPropsOrBool`] = "B";
  SPECIAL[`${p}.JSONSchemaPropsOrStringArray`] = "C";
}
for (const v of [
  "authentication.v1",
  "authentication.v1beta1",
  "authorization.v1",
  "authorization.v1beta1",
  "certificates.v1",
  "certificates.v1beta1",
])
  SPECIAL[`k8s.io.api.${v}.ExtraValue`] = "L";
SPECIAL["k8s.io.api.authentication.v1.AttestationValue"] = "L";
SPECIAL[`${META}.Verbs`] = "L";
SPECIAL["k8s.io.api.authentication.v1.AttestationValue"] = "L";
const SCALARS: Table = { string: "s", bool: "b", int32: "i", int64: "l", double: "d", bytes: "y" };
/** Structs in the original: Go's omitempty has no effect on them, so their zero is printed. */
const STRUCTS = "tuDaqo";

const packageOf = (message: string) => message.slice(0, message.lastIndexOf("."));
const baseOf = (message: string) => message.slice(message.lastIndexOf(".") + 1);
const isSkipped = (m: string) =>
  m in SPECIAL || /^k8s\.io\.(apiserver|api\.imagepolicy)\b/.test(m) || /\.(runtime|resource)\.(TypeMeta|Unknown|QuantityValue)$/.test(m);
const included = Object.keys(fields)
  .filter((m) => !isSkipped(m) && !/\.meta\.v1\.(Timestamp|TypeMeta)$/.test(m))
  .sort();

// ------------------------------------------------------------------ groups
const groups = new Map<string, string>();
for (const m of included)
  for (const g of openapi[openapiName(m)]?.["x-kubernetes-group-version-kind"] ?? [])
    if (!/Options$|WatchEvent/.test(baseOf(m))) groups.set(packageOf(m), g.group === "" ? g.version : `${g.group}/${g.version}`);
const byPart = new Map([...groups].map(([p, gv]) => [p.split(".").at(-2), gv.includes("/") ? gv.split("/")[0] : ""]));
const PLAIN: Table = {
  apps: "apps",
  extensions: "extensions",
  batch: "batch",
  policy: "policy",
  autoscaling: "autoscaling",
  apiserverinternal: "internal.apiserver.k8s.io",
};
function groupVersion(pkg: string): string {
  const [part = "", version] = pkg.split(".").slice(-2);
  if (part === "meta") return `meta.k8s.io/${version}`;
  return groups.get(pkg) ?? `${PLAIN[part] ?? byPart.get(part) ?? `${part}.k8s.io`}/${version}`;
}

// ------------------------------------------------------------------ kinds
const hasOwnKind = (m: string) => "kind" in fieldsOf(m) || "apiVersion" in fieldsOf(m);
const openapiKind = (m: string) => {
  const p = openapi[openapiName(m)]?.properties;
  return p !== undefined && "kind" in p && "apiVersion" in p && !hasOwnKind(m);
};
const kindNames = new Set(included.filter(openapiKind).map(baseOf));
const EXTRA_KINDS =
  /^(List|PartialObjectMetadata|SerializedReference|RangeAllocation|AdmissionReview|DeploymentRollback|APIGroupDiscovery|ConversionReview|Table|Scale|WatchEvent)(List)?$/;
const isKind = (m: string) => {
  if (openapiKind(m)) return true;
  if (openapi[openapiName(m)] !== undefined) return false;
  const base = baseOf(m);
  if (/Options$/.test(base)) return /\.(meta|core)\.v1\./.test(m);
  if (EXTRA_KINDS.test(base) || (kindNames.has(base) && "metadata" in fieldsOf(m))) return true;
  return fieldsOf(m)["metadata"]?.t === `.${META}.ListMeta`;
};

// ------------------------------------------------------------------ order of printing
const typeOf = (pkg: string, t: string): string => (t.startsWith(".") ? t.slice(1) : `${pkg}.${t}`);
const jsonName = (name: string, f: Field) => f.json ?? name;
/** JSON names with their fields, inlined messages spread, by number. */
function spread(m: string): readonly (readonly [name: string, field: Field, pkg: string])[] {
  const list = Object.entries(fieldsOf(m)).sort((a, b) => a[1].n - b[1].n);
  return list.flatMap(([name, f]) => (f.inline ? spread(typeOf(packageOf(m), f.t)) : [[jsonName(name, f), f, packageOf(m)] as const]));
}
const orders = new Map<string, readonly string[]>();
function learn(m: string, value: unknown): void {
  if (m in SPECIAL || fields[m] === undefined || typeof value !== "object" || value === null || Array.isArray(value)) return;
  const known = spread(m);
  const keys = Object.keys(value).filter((k) => known.some(([name]) => name === k));
  if ((orders.get(m)?.length ?? 0) < keys.length) orders.set(m, keys);
  for (const [name, f, pkg] of known) {
    const inner = f.t.startsWith("map<") ? f.t.slice(f.t.indexOf(",") + 1, -1) : f.t;
    const child: unknown = Reflect.get(value, name);
    if (child === undefined || inner in SCALARS) continue;
    const values = f.rep ? child : f.t.startsWith("map<") ? Object.values(child ?? {}) : [child];
    if (Array.isArray(values)) for (const v of values) learn(typeOf(pkg, inner), v);
  }
}
for (const value of objects) {
  const m = included.find(
    (k) => baseOf(k) === value.kind && isKind(k) && (groupVersion(packageOf(k)) === value.apiVersion || packageOf(k) === META),
  );
  if (m !== undefined) learn(m, value);
}
/** The order seen in the objects with every field set; where there is none, that of a namesake, else by number. */
function orderOf(m: string): readonly string[] | undefined {
  const own = orders.get(m);
  if (own !== undefined) return own;
  const names = spread(m).map(([name]) => name);
  for (const [other, keys] of orders) if (baseOf(other) === baseOf(m) && names.every((n) => keys.includes(n))) return keys;
  return undefined;
}

// ------------------------------------------------------------------ what OpenAPI says
/** Of a message; one that is only ever inlined is described by the type that it stands in. */
function described(m: string): Schema | undefined {
  const own = openapi[openapiName(m)];
  if (own !== undefined) return own;
  const outer = included.find((o) => Object.values(fieldsOf(o)).some((f) => f.inline && typeOf(packageOf(o), f.t) === m));
  return outer === undefined ? undefined : openapi[openapiName(outer)];
}
/** Values that the data leaves out. */
const ENUMS: Record<string, readonly string[]> = {
  addressType: ["FQDN", "IPv4", "IPv6"],
  allocationMode: ["All", "ExactCount"],
  pathType: ["Exact", "ImplementationSpecific", "Prefix"],
};
const valuesOf = (name: string, f: Field) => (f.enum?.length === 0 ? ENUMS[name] : f.enum);

// ------------------------------------------------------------------ lines
const REFS: Table = { "ref(AzureDataDiskCachingReadWrite)": '"ReadWrite"', "ref(AzureSharedBlobDisk)": '"Shared"' };
const percent = (text: string) => encodeURIComponent(text).replace(/%2F/g, "/").replace(/%24/g, "$").replace(/'/g, "%27");
const packages = [...new Set(included.map(packageOf))].sort();

function typeCode(pkg: string, t: string): string {
  if (SCALARS[t] !== undefined) return SCALARS[t];
  if (t.startsWith("map<")) return `%${typeCode(pkg, t.slice(t.indexOf(",") + 1, -1))}`;
  const full = typeOf(pkg, t);
  const special = SPECIAL[full];
  if (special !== undefined) return "ABC".includes(special) ? `${special}` : special;
  if (fields[full] === undefined) throw new Error(`no message ${full}`);
  return packageOf(full) === pkg ? `.${baseOf(full)}` : `${packages.indexOf(packageOf(full))}.${baseOf(full)}`;
}
const PATCH: Table = { merge: "m", replace: "e", retainKeys: "k" };
function fieldFlags(m: string, name: string, f: Field, code: string, p: Schema | undefined): string {
  const required = described(m)?.required?.includes(name) === true;
  const struct = !f.rep && !code.startsWith("%") && (STRUCTS.includes(code.charAt(0)) || code.includes("."));
  const omit = f.omit === 1 && (f.ptr === 1 || !struct || name === "creationTimestamp");
  const patch = (p?.["x-kubernetes-patch-strategy"] ?? "")
    .split(",")
    .filter((s) => s !== "")
    .map((s) => PATCH[s])
    .join("");
  const list = { set: "S", map: "M" }[p?.["x-kubernetes-list-type"] ?? ""] ?? "";
  return `${f.ptr ? "p" : ""}${omit ? "o" : ""}${required ? "r" : ""}${f.inline ? "n" : ""}${list}${p?.["x-kubernetes-map-type"] === "atomic" ? "a" : ""}${patch}`;
}
function fieldText(m: string, name: string, f: Field): string {
  const p = described(m)?.properties?.[jsonName(name, f)];
  const code = typeCode(packageOf(m), f.t);
  const more = [
    p?.["x-kubernetes-list-map-keys"] === undefined ? "" : `K${p["x-kubernetes-list-map-keys"].join("+")}`,
    p?.["x-kubernetes-patch-merge-key"] === undefined ? "" : `P${p["x-kubernetes-patch-merge-key"]}`,
    valuesOf(name, f) === undefined ? "" : `E${valuesOf(name, f)?.map(percent).join("+")}`,
    f.default === undefined ? "" : `D${percent(REFS[f.default] ?? f.default)}`,
  ].filter((s) => s !== "");
  return [percent(jsonName(name, f)), f.n, `${f.rep ? "*" : ""}${code}`, fieldFlags(m, jsonName(name, f), f, code, p), ...more].join(",");
}
function messageText(m: string): string {
  const atomic = openapi[openapiName(m)]?.["x-kubernetes-map-type"] === "atomic";
  const flags = `${isKind(m) ? "K" : ""}${atomic ? "a" : ""}${openapi[openapiName(m)] === undefined ? "h" : ""}`;
  const list = Object.entries(fieldsOf(m)).sort((a, b) => a[1].n - b[1].n);
  const order = orderOf(m)?.filter((n) => spread(m).some(([name]) => name === n));
  const byNumber = spread(m).map(([name]) => name);
  // Position in print of each name that comes by number: only where the two orders differ.
  const differs = order !== undefined && order.length === byNumber.length && order.some((n, i) => n !== byNumber[i]);
  const positions = differs ? `:${byNumber.map((n) => order.indexOf(n).toString(36)).join(".")}` : "";
  return [`${baseOf(m)}:${flags}${positions}`, ...list.map(([name, f]) => fieldText(m, name, f))].join(" ");
}
const lines = packages.flatMap((p) => [
  `@${openapiName(p)} ${groupVersion(p)}`,
  ...included.filter((m) => packageOf(m) === p).map(messageText),
]);
const unions = Object.entries(openapi).flatMap(([name, d]) =>
  (d["x-kubernetes-unions"] ?? []).map((u) => `${name} ${u.discriminator ?? ""} ${Object.keys(u["fields-to-discriminateBy"]).join(",")}`),
);
if (lines.some((l) => /[`\\]|\$\{/.test(l))) throw new Error("a character that a template literal does not hold");
const text = `${HEADER} The format is read by ../messages.ts.
export const MESSAGES = \`
${lines.join("\n")}
\`;
export const UNIONS = \`
${unions.join("\n")}
\`;
`;
export const messages: Output = { file: "src/kube/schema/gen/messages.ts", text, changes: [] };
