import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterSpec } from "../../../src/cluster/settings/index.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { MachineApi } from "../../kit/machine-api.ts";
import { until } from "../../kit/until.ts";

const API_CONFIG = "apiserver.config.k8s.io/v1";
const FILES = {
  encryptionConfig: {
    apiVersion: API_CONFIG,
    kind: "EncryptionConfiguration",
    resources: [
      {
        resources: ["secrets"],
        providers: [{ aesgcm: { keys: [{ name: "k", secret: Buffer.alloc(32).toString("base64") }] } }, { identity: {} }],
      },
    ],
  },
  admissionConfig: {
    apiVersion: API_CONFIG,
    kind: "AdmissionConfiguration",
    plugins: [
      {
        name: "PodSecurity",
        configuration: {
          apiVersion: "pod-security.admission.config.k8s.io/v1",
          kind: "PodSecurityConfiguration",
          defaults: { enforce: "baseline" },
        },
      },
    ],
  },
  auditPolicy: {
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    rules: [{ level: "Metadata", resources: [{ group: "", resources: ["secrets"] }] }],
  },
};
const GRANTED_USER = 997;
/** A cluster begins with these keys, so that its first backup lacks every protection. */
export const WEAK = { allowedUsers: "*" };

/** Writes the files of the protections, and returns the keys of a cluster file that switch them on. */
export function strongKeys(directory: string): object {
  const paths = Object.entries(FILES).map(([key, content]) => {
    writeFileSync(join(directory, `${key}.json`), JSON.stringify(content));
    return [key, join(directory, `${key}.json`)];
  });
  return { ...Object.fromEntries(paths), allowedUsers: GRANTED_USER };
}
export const clusterFileText = (spec: object): string => JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec });

/** One way into a running cluster. */
export interface Entrance {
  readonly api: MachineApi;
  readonly dataDir: string;
  /** The masters whose audit logs may have a request that `api` sent. */
  readonly masters: readonly string[];
  /** Runs a command of Trimast on the cluster. */
  trimast(...args: readonly string[]): Promise<string>;
}

function readIfThere(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

async function admitsPrivilegedPod(api: MachineApi, name: string): Promise<boolean> {
  const container = { name: "c", image: "none", securityContext: { privileged: true } };
  try {
    await api.apply({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec: { containers: [container] } });
    return true;
  } catch (error) {
    if (String(error).includes("violates PodSecurity")) return false;
    throw error;
  }
}

let probes = 0;
/** The protections that are not in force. With TLS on the store's ports `allowedUsers` has no effect to observe, so it is read from cluster.json. */
export async function lostProtections({ api, dataDir, masters, trimast }: Entrance): Promise<readonly string[]> {
  const name = `probe-${++probes}-secret`;
  await until("a Secret is stored", () => api.apply({ apiVersion: "v1", kind: "Secret", metadata: { name } }).then(() => true));
  const { isAdmitted } = await until("a pod is judged", async () => ({ isAdmitted: await admitsPrivilegedPod(api, name) }));
  const stored = await trimast("kv", "get", `/registry/secrets/default/${name}`);
  const isAudited = (): boolean => masters.some((master) => readIfThere(join(dataDir, master, "audit.log")).includes(name));
  const { spec } = JSON.parse(readFileSync(join(dataDir, "cluster.json"), "utf8")) as { readonly spec: ClusterSpec };
  const holds = {
    encryption: stored.includes("k8s:enc:aesgcm"),
    "earlier Secrets": await api.list(RESOURCES.secrets).then(Boolean, () => false),
    admission: !isAdmitted,
    audit: await until("the request is audited", isAudited, 5_000).catch(() => false),
    // The command above connected as these addresses say.
    TLS: spec.masters.every(({ clientUrls }) => clientUrls.every((url) => url.startsWith("https:"))),
    allowedUsers: spec.masters.every(({ serving }) => serving?.allowedUsers?.join() === String(GRANTED_USER)),
  };
  return Object.entries(holds).flatMap(([protection, isHeld]) => (isHeld ? [] : [protection]));
}
