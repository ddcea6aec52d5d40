import { isRecord, listKey } from "../../lib/base/index.ts";
import { pause } from "../../lib/host/index.ts";
import { type ApiObject, RESOURCES, type Resource } from "../api/index.ts";
import { apiVersionOf, encodeJson, failure, StatusError } from "../meta/index.ts";
import { parseManifestDocuments } from "../schema/index.ts";
import { checkOptions } from "./arguments.ts";
import { isNotFound } from "./errors.ts";
import { CRD_POLL_MS, CRD_WAIT_MS_MAX } from "./limits.ts";
import type { WriteOptions } from "./resource-client.ts";
import type { RestClient } from "./rest.ts";
import type { Manifest } from "./typed.ts";

// Implements `client.apply`, which works like `kubectl apply --server-side` for objects or multi-document YAML.

export interface ApplyOptions extends WriteOptions {
  /** The namespace for objects that have none. It defaults to the client's. */
  readonly namespace?: string;
  /** Takes fields from other managers, instead of failing with a conflict. */
  readonly force?: boolean;
}

/** Applies in order, and stops at the first error. Nothing is sent unless every object is well-formed. */
export async function applyAll(client: RestClient, input: unknown, options: ApplyOptions & { fieldManager: string }): Promise<ApiObject[]> {
  const error = checkOptions("apply", "apply: options", options);
  if (error !== undefined) throw error;
  const { namespace, fieldValidation = "Strict", ...patchOptions } = options;
  const manifests = readManifests(input);
  if (namespace) for (const manifest of manifests) throwIfInOtherNamespace(manifest, namespace);

  const applied: ApiObject[] = [];
  // Each kind is looked up once, because discovery takes a request.
  const resources = new Map<string, Promise<Resource | undefined>>();
  for (const manifest of manifests) {
    const { apiVersion, kind, metadata } = manifest;
    const resource = await resources.getOrInsertComputed(listKey([apiVersion, kind]), () => findResource(client, manifest, options.signal));
    if (resource === undefined)
      throw failure(
        "NotFound",
        `the server has no kind "${kind}" in ${apiVersion}: check the kind and the apiVersion, or apply its CRD first`,
      );

    const objects = client.resource(resource, metadata.namespace || namespace || client.defaultNamespace);
    try {
      applied.push(await objects.patch(metadata.name, "apply", manifest, { ...patchOptions, fieldValidation }));
    } catch (cause) {
      if (!(cause instanceof StatusError) || manifests.length === 1) throw cause;
      const message = `${kind} "${metadata.name}" (${applied.length} before it were applied): ${cause.message}`;
      throw new StatusError({ ...cause.status, message }, { cause });
    }
    if (resource === RESOURCES.customResourceDefinitions && !options.dryRun)
      await waitUntilCrdServed(client, metadata.name, options.signal);
  }
  return applied;
}

function parseDocuments(text: string): readonly unknown[] {
  try {
    return parseManifestDocuments(text);
  } catch (cause) {
    throw new SyntaxError(`apply: ${(cause as Error).message}`, { cause });
  }
}

function readManifests(input: unknown): readonly Manifest[] {
  const values: readonly unknown[] = typeof input === "string" ? parseDocuments(input) : [input].flat();
  const objects = values.flatMap((value) => (isRecord(value) && value["kind"] === "List" ? (value["items"] ?? []) : [value]));
  return objects.map((object: unknown, index) => {
    if (!isRecord(object))
      throw new TypeError(`apply expects objects or a YAML string, not ${encodeJson(object)}. To apply a file, pass its contents`);
    const { apiVersion, kind, metadata } = object;
    const requiredFields = { apiVersion, kind, "metadata.name": isRecord(metadata) ? metadata["name"] : undefined };
    for (const [field, value] of Object.entries(requiredFields))
      if (typeof value !== "string" || value === "") throw new TypeError(`apply: object ${index + 1} needs ${field}, a string`);
    return object as unknown as Manifest;
  });
}

interface Discovery {
  readonly resources?: readonly { readonly name: string; readonly kind: string; readonly namespaced: boolean }[];
}

/** Returns the resource of this kind, from the built-in table or from discovery, or undefined if the server has none. */
async function findResource(client: RestClient, { apiVersion, kind }: Pick<Manifest, "apiVersion" | "kind">, signal?: AbortSignal) {
  const builtIn = Object.values<Resource>(RESOURCES).find((candidate) => candidate.kind === kind && apiVersionOf(candidate) === apiVersion);
  if (builtIn !== undefined) return builtIn;
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  const path = `${group === "" ? "/api" : `/apis/${encodeURIComponent(group)}`}/${encodeURIComponent(version)}`;
  const { resources = [] } = await client.json<Discovery>({ method: "GET", path, signal }).catch((error: unknown): Discovery => {
    if (isNotFound(error)) return {};
    throw error;
  });
  const discovered = resources.find((candidate) => candidate.kind === kind && !candidate.name.includes("/"));
  return discovered && { group, version, kind, resource: discovered.name, namespaced: discovered.namespaced };
}

/** Waits until a CRD is served, so that the caller can use the new kind immediately. */
async function waitUntilCrdServed(client: RestClient, name: string, signal: AbortSignal | undefined): Promise<void> {
  const deadlineMs = client.clock.monotonicMs() + CRD_WAIT_MS_MAX;
  for (;;) {
    const { spec, status } = await client.resource(RESOURCES.customResourceDefinitions).get(name, signal && { signal });
    const findCondition = (type: string) => status.conditions?.find((condition) => condition.type === type);
    const namesAccepted = findCondition("NamesAccepted");
    if (namesAccepted?.status === "False") throw failure("Conflict", `the CRD ${name} is stored but not served: ${namesAccepted.message}`);
    const served = spec.versions.filter((version) => version.served).map((version) => `${spec.group}/${version.name}`);
    const resources = await Promise.all(served.map((apiVersion) => findResource(client, { apiVersion, kind: spec.names.kind }, signal)));
    if (findCondition("Established")?.status === "True" && !resources.includes(undefined)) return;
    if (client.clock.monotonicMs() > deadlineMs) throw failure("Timeout", `the CRD ${name} is stored but not yet established`);
    await pause(client.clock, CRD_POLL_MS);
  }
}

function throwIfInOtherNamespace({ kind, metadata }: Manifest, namespace: string): void {
  if (metadata.namespace && metadata.namespace !== namespace)
    throw new TypeError(`apply: ${kind} "${metadata.name}" is in namespace "${metadata.namespace}", not "${namespace}"`);
}
