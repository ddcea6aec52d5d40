import { createPrivateKey } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { type Issued, keyPemOf } from "../../lib/pki/index.ts";
import { ANY, ownedPath, placeName, replaceFile } from "../directory/index.ts";

export const kubeconfigPath = (dataDir: string): string => ownedPath(dataDir, "kubeconfig");

/** Names context, cluster and user, so that the kubeconfigs of several clusters can be used together. */
export function contextName(dataDir: string, clusterName: string = ANY): string {
  const own = clusterName === ANY ? placeName(dataDir) : clusterName.replace(/[^\w.-]/g, "-");
  return own === ANY || own === "" ? ANY : `${ANY}-${own}`;
}

/** How the administrator reaches a cluster, and what kubeconfigs call it. */
export interface Access {
  readonly server: string;
  readonly ca: string;
  readonly admin: Issued;
  readonly name: string;
}
/** Texts that a kubeconfig contains if it leads to this cluster. */
export const accessParts = ({ server, ca, admin }: Access): readonly string[] => [server, ...[ca, admin.certPem, keyOf(admin)].map(base64)];
/** What people changed in it (a namespace, another context) stays while it still leads to this cluster. */
export function writeKubeconfig(path: string, to: Access): void {
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  const kept = text.replaceAll(base64(to.admin.keyPem), base64(keyOf(to.admin)));
  // Scripts use the same context for every cluster.
  const next = accessParts(to).every((part) => kept.includes(part)) ? kept : kubeconfigText(to, { alsoNamed: [ANY] });
  if (next !== text) replaceFile(path, next);
}

/** Releases before 0.4.0 wrote key files in PKCS #8, which not every client reads. The files stay, and kubeconfigs get today's form. */
const keyOf = ({ keyPem }: Issued): string =>
  keyPem.includes("BEGIN PRIVATE KEY") ? keyPemOf({ privateKey: createPrivateKey(keyPem) }) : keyPem;

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const context = (name: string, to: string): string => `- name: ${JSON.stringify(name)}
  context:
    cluster: ${JSON.stringify(to)}
    user: ${JSON.stringify(to)}
`;
interface Extras {
  /** Further contexts that lead to the cluster. */
  readonly alsoNamed?: readonly string[];
  /** Recorded with the cluster, under our name: where its data is. */
  readonly directory?: string;
}
export const kubeconfigText = ({ server, ca, admin, name }: Access, { alsoNamed = [], directory }: Extras = {}): string => `apiVersion: v1
kind: Config
clusters:
- name: ${JSON.stringify(name)}
  cluster:
    server: ${server}
    certificate-authority-data: ${base64(ca)}
${directory === undefined ? "" : origin(directory)}users:
- name: ${JSON.stringify(name)}
  user:
    client-certificate-data: ${base64(admin.certPem)}
    client-key-data: ${base64(keyOf(admin))}
contexts:
${[...new Set([name, ...alsoNamed])].map((one) => context(one, name)).join("")}current-context: ${JSON.stringify(name)}
`;
const origin = (directory: string): string => `    extensions:
    - name: ${ANY}
      extension:
        directory: ${JSON.stringify(directory)}
`;
