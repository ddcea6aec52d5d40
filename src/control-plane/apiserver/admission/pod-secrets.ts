import { isObject, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { listOf, podSpec } from "./pods.ts";

const inside = (object: JsonObject | undefined, field: string): JsonObject | undefined =>
  isObject(object?.[field] as Json) ? (object?.[field] as JsonObject) : undefined;
const textIn = (object: JsonObject | undefined, field: string): readonly string[] => {
  const value = object?.[field];
  return typeof value === "string" && value !== "" ? [value] : [];
};

/** Volume sources that refer to a secret with credentials for mounting them. */
const WITH_SECRETS: readonly (readonly [source: string, reference: string])[] = [
  ["cephfs", "secretRef"],
  ["cinder", "secretRef"],
  ["flexVolume", "secretRef"],
  ["rbd", "secretRef"],
  ["scaleIO", "secretRef"],
  ["iscsi", "secretRef"],
  ["storageos", "secretRef"],
  ["csi", "nodePublishSecretRef"],
];
const secretsOfVolume = (volume: JsonObject): readonly string[] => [
  ...textIn(inside(volume, "secret"), "secretName"),
  ...textIn(inside(volume, "azureFile"), "secretName"),
  ...WITH_SECRETS.flatMap(([source, reference]) => textIn(inside(inside(volume, source), reference), "name")),
  ...listOf(inside(volume, "projected") ?? {}, "sources").flatMap((source) => textIn(inside(source, "secret"), "name")),
];

interface FromSecret {
  /** "envVar NAME", or "envFrom". */
  readonly what: string;
  readonly secret: string;
}
function secretsOfContainer(container: JsonObject): readonly FromSecret[] {
  const variables = listOf(container, "env").flatMap((variable) =>
    textIn(inside(inside(variable, "valueFrom"), "secretKeyRef"), "name").map((secret) => ({
      what: `envVar ${String(variable["name"])}`,
      secret,
    })),
  );
  const whole = listOf(container, "envFrom").flatMap((source) =>
    textIn(inside(source, "secretRef"), "name").map((secret) => ({ what: "envFrom", secret })),
  );
  return [...variables, ...whole];
}
const CONTAINERS = [
  ["initContainers", "init container"],
  ["containers", "container"],
  ["ephemeralContainers", "ephemeral container"],
] as const;

/** Names of all secrets that a pod refers to. Its node must read them. */
export function secretsOfPod(pod: KubeObject): readonly string[] {
  const spec = podSpec(pod);
  return [
    ...listOf(spec, "imagePullSecrets").flatMap((reference) => textIn(reference, "name")),
    ...CONTAINERS.flatMap(([field]) =>
      listOf(spec, field).flatMap((container) => secretsOfContainer(container).map(({ secret }) => secret)),
    ),
    ...listOf(spec, "volumes").flatMap(secretsOfVolume),
  ];
}

/**
 * Why a mirror pod is refused. A node creates it for a static pod, which started before it could read anything from the API, so it cannot
 * refer to API objects.
 */
export function mirrorFault(pod: KubeObject): string | undefined {
  const spec = podSpec(pod);
  if (spec["serviceAccountName"]) return "a mirror pod may not reference service accounts";
  const volumes = listOf(spec, "volumes");
  if (secretsOfPod(pod).length > 0) return "a mirror pod may not reference secrets";
  const sources = volumes.flatMap((volume) => listOf(inside(volume, "projected") ?? {}, "sources"));
  if (sources.some((source) => source["serviceAccountToken"] !== undefined))
    return "a mirror pod may not use ServiceAccountToken volume projections";
  return undefined;
}

/** As Go reads a boolean; anything else is false. */
const TRUE: ReadonlySet<string> = new Set(["1", "t", "T", "true", "TRUE", "True"]);
const namesIn = (account: KubeObject, field: string): ReadonlySet<unknown> =>
  new Set(listOf(account as unknown as JsonObject, field).map((reference) => reference["name"]));

/**
 * The first secret that the pod uses and its account does not list, if the account requires that. `among`: the containers to check. Volumes
 * and image pull secrets cannot change after the pod's creation.
 */
export function secretFault(pod: KubeObject, account: KubeObject, among: "pod" | "ephemeral"): string | undefined {
  if (!TRUE.has(account.metadata.annotations?.["kubernetes.io/enforce-mountable-secrets"] ?? "")) return undefined;
  const spec = podSpec(pod);
  const mountable = namesIn(account, "secrets");
  const tail = `is not allowed because service account ${account.metadata.name} does not reference that`;
  if (among === "pod")
    for (const volume of listOf(spec, "volumes"))
      for (const name of textIn(inside(volume, "secret"), "secretName"))
        if (!mountable.has(name)) return `volume with secret.secretName="${name}" ${tail} secret`;
  for (const [field, kind] of CONTAINERS) {
    if ((field === "ephemeralContainers") !== (among === "ephemeral")) continue;
    for (const container of listOf(spec, field))
      for (const { what, secret } of secretsOfContainer(container))
        if (!mountable.has(secret))
          return `${kind} ${String(container["name"])} with ${what} referencing secret.secretName="${secret}" ${tail} secret`;
  }
  if (among === "ephemeral") return undefined;
  const pulling = namesIn(account, "imagePullSecrets");
  const at = listOf(spec, "imagePullSecrets").findIndex((reference) => !pulling.has(reference["name"]));
  return at < 0
    ? undefined
    : `imagePullSecrets[${at}].name="${String(listOf(spec, "imagePullSecrets")[at]?.["name"])}" ${tail} imagePullSecret`;
}
