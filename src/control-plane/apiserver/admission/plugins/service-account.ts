import { isObject, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { mirrorFault, secretFault } from "../pod-secrets.ts";
import { containersOf, isMirrorPod, isPods, listOf, podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";

const DEFAULT_ACCOUNT = "default";
const TOKEN_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";
const VOLUME_PREFIX = "kube-api-access-";
/** A little over an hour: this value marks the token as an injected one. */
const TOKEN_SECONDS = 3_607;

/** Assigns every pod a service account and mounts its token, unless the pod or the account opts out. */
export function serviceAccount(reader: AdmissionReader, randomSuffix: () => string, assumesDefault = false): AdmissionPlugin {
  return {
    name: "ServiceAccount",
    concerns: (writes) => matchResources(["/pods"])(writes) || matchResources(["/pods"], EPHEMERAL)(writes),
    admit: async (request) => {
      const pod = request.object;
      if (!pod || !isPods(request) || request.subresource !== "" || request.operation !== "CREATE") return;
      if (isMirrorPod(pod)) return check(request, mirrorFault(pod));
      const spec = podSpec(pod);
      if (!spec["serviceAccountName"]) {
        spec["serviceAccountName"] = DEFAULT_ACCOUNT;
        spec["serviceAccount"] = DEFAULT_ACCOUNT;
      }
      const account = await accountOf(reader, request, String(spec["serviceAccountName"]), assumesDefault);
      if (wantsToken(spec, account)) mountToken(spec, VOLUME_PREFIX + randomSuffix());
      const secrets = account["imagePullSecrets"];
      if (listOf(spec, "imagePullSecrets").length === 0 && Array.isArray(secrets) && secrets.length > 0) spec["imagePullSecrets"] = secrets;
      check(request, secretFault(pod, account, "pod"));
    },
    // Checked again, because other plugins may have changed the pod.
    validate: async (request) => {
      const pod = request.object;
      if (!pod || !isPods(request)) return;
      if (request.operation === "CREATE" && isMirrorPod(pod)) return check(request, mirrorFault(pod));
      const account = await reader.get("", "serviceaccounts", request.namespace, String(podSpec(pod)["serviceAccountName"] ?? ""));
      if (account) check(request, secretFault(pod, account, request.operation === "CREATE" ? "pod" : "ephemeral"));
    },
  };
}
const EPHEMERAL = { operations: ["UPDATE"], subresources: ["ephemeralcontainers"] } as const;
function check(request: AdmissionRequest, fault: string | undefined): void {
  if (fault !== undefined) throw refuse(request, fault);
}

async function accountOf(reader: AdmissionReader, request: AdmissionRequest, name: string, assumesDefault: boolean): Promise<KubeObject> {
  const account = await reader.get("", "serviceaccounts", request.namespace, name);
  if (account) return account;
  if (assumesDefault && name === DEFAULT_ACCOUNT)
    return { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace: request.namespace } };
  const why = name.includes("/")
    ? `invalid resource name ${JSON.stringify(name)}: [may not contain '/']`
    : `serviceaccount "${name}" not found`;
  throw refuse(request, `error looking up service account ${request.namespace}/${name}: ${why}`);
}
function wantsToken(spec: JsonObject, account: KubeObject): boolean {
  const own = spec["automountServiceAccountToken"];
  if (typeof own === "boolean") return own;
  return account["automountServiceAccountToken"] !== false;
}

function mountToken(spec: JsonObject, fresh: string): void {
  const existing = listOf(spec, "volumes").find(
    (v) => typeof v["name"] === "string" && v["name"].startsWith(VOLUME_PREFIX) && isObject(v["projected"]),
  );
  const name = typeof existing?.["name"] === "string" ? existing["name"] : fresh;
  let mounted = false;
  for (const container of containersOf(spec)) {
    const mounts = listOf(container, "volumeMounts");
    if (mounts.some((m) => m["mountPath"] === TOKEN_PATH)) continue;
    container["volumeMounts"] = [...mounts, { name, readOnly: true, mountPath: TOKEN_PATH }];
    mounted = true;
  }
  if (mounted && !existing) spec["volumes"] = [...listOf(spec, "volumes"), tokenVolume(name)];
}
const tokenVolume = (name: string): JsonObject => ({
  name,
  projected: {
    sources: [
      { serviceAccountToken: { expirationSeconds: TOKEN_SECONDS, path: "token" } },
      { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
      { downwardAPI: { items: [{ path: "namespace", fieldRef: { apiVersion: "v1", fieldPath: "metadata.namespace" } }] } },
    ],
    defaultMode: 420,
  },
});
