import {
  dnsSubdomainErrors,
  invalidObject,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
  LATEST_RELEASE,
} from "../../../../kube/meta/index.ts";
import { applyDefaults, kindSchema, parseManifestDocuments, toNormalForm } from "../../../../kube/schema/index.ts";
import { assertDefined } from "../../../../lib/base/index.ts";
import { GROUP, nameOf, objectAt, objectsAt, textAt } from "../../policies/index.ts";
import { metaErrors, rulesOf, STATIC_SUFFIX } from "../../validation/index.ts";

export type ManifestFile = { readonly path: string; readonly text: string };

const KINDS_OF_PLUGINS = {
  MutatingAdmissionWebhook: ["MutatingWebhookConfiguration"],
  ValidatingAdmissionWebhook: ["ValidatingWebhookConfiguration"],
  MutatingAdmissionPolicy: ["MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"],
  ValidatingAdmissionPolicy: ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"],
} as const;
export type ManifestPlugin = keyof typeof KINDS_OF_PLUGINS;

const API_VERSION = `${GROUP}/v1`;

/** Returns the items of a list, or else the document itself. The items of a typed list need not repeat its kind. */
function listItems(document: Json): readonly JsonObject[] {
  if (!isObject(document)) throw new Error("a document must be an object");
  const kind = textAt(document, "kind");
  if (!kind.endsWith("List")) return [document];
  const { items = [] } = document;
  if (items !== null && !Array.isArray(items)) throw new Error(`the items of a ${kind} must be a list`);
  const type = kind === "List" ? {} : { apiVersion: textAt(document, "apiVersion"), kind: kind.slice(0, -"List".length) };
  return (items ?? []).flatMap((item) => listItems(isObject(item) ? { ...type, ...item } : item));
}

function decodeAndValidate(item: JsonObject, kinds: readonly string[]): KubeObject {
  const [apiVersion, kind] = [textAt(item, "apiVersion"), textAt(item, "kind")];
  if (apiVersion !== API_VERSION || !kinds.includes(kind))
    throw new Error(`this folder takes only ${kinds.join(" and ")} of ${API_VERSION}, not "${kind}" of "${apiVersion}"`);
  const schema = assertDefined(kindSchema({ group: GROUP, version: "v1", kind }), kind);
  const decoded = toNormalForm(item, schema, { fieldValidation: "strict" });
  if (decoded.problems.length > 0) throw new Error(`${kind} "${nameOf(decoded.object)}": ${decoded.problems.join(", ")}`);
  const object = applyDefaults(schema, decoded.object);
  const rules = assertDefined(rulesOf(GROUP, kind), `the rules of ${kind}`);
  const errors = [
    ...metaErrors(object.metadata, { namespaced: false, name: dnsSubdomainErrors }),
    ...rules.create(object, { release: LATEST_RELEASE, isStatic: true }),
  ];
  if (errors.length > 0) throw invalidObject({ group: GROUP, kind }, nameOf(object), errors);
  return object;
}

/** Static objects must work while the API is starting or broken, so they cannot refer to anything in it. */
function findDependency(object: JsonObject): string | undefined {
  const spec = objectAt(object, "spec") ?? {};
  const parameters = ["paramKind", "paramRef"].find((field) => spec[field] !== undefined);
  if (parameters !== undefined) return `spec.${parameters} is not supported for static manifests`;
  const usesService = objectsAt(object, "webhooks").some((hook) => objectAt(hook, "clientConfig")?.["service"] !== undefined);
  return usesService ? "clientConfig.service is not supported for static manifests; use clientConfig.url instead" : undefined;
}

const labelOf = (object: KubeObject): string => `${object.kind} "${nameOf(object)}"`;

/** Returns the objects of one plugin's files, sorted by name. Throws an error that names the file if anything is wrong. */
export function loadManifests(plugin: ManifestPlugin, files: readonly ManifestFile[]): readonly KubeObject[] {
  const loaded = new Map<string, { readonly object: KubeObject; readonly path: string }>();
  const add = (object: KubeObject, path: string): void => {
    const label = labelOf(object);
    if (!nameOf(object).endsWith(STATIC_SUFFIX)) throw new Error(`${label} must have a name that ends with "${STATIC_SUFFIX}"`);
    const dependency = findDependency(object as JsonObject);
    if (dependency !== undefined) throw new Error(`${label}: ${dependency}`);
    const earlier = loaded.get(label);
    if (earlier !== undefined) throw new Error(`${label} is in ${earlier.path} already`);
    loaded.set(label, { object, path });
  };
  for (const { path, text } of files) {
    try {
      for (const item of parseManifestDocuments(text).flatMap(listItems)) add(decodeAndValidate(item, KINDS_OF_PLUGINS[plugin]), path);
    } catch (cause) {
      throw new Error(`${path}: ${(cause as Error).message}`, { cause });
    }
  }

  for (const { object, path } of loaded.values()) {
    const policy = `${plugin} "${textAt(objectAt(object as JsonObject, "spec") ?? {}, "policyName")}"`;
    if (object.kind.endsWith("Binding") && !loaded.has(policy))
      throw new Error(`${path}: ${labelOf(object)} refers to ${policy}, which is not in this folder`);
  }
  return [...loaded.values()].map(({ object }) => object).sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
}
