import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { endpointOf } from "../../lib/host/index.ts";
import { type Issued, issue, type Lifetime } from "../../lib/pki/index.ts";
import {
  isMachineDirectory,
  listMasterHosts,
  pkiDirectory,
  readClusterFile,
  replaceFile,
  STORE_AUTHORITY,
  STORE_MEMBER,
} from "../directory/index.ts";
import { DIRECTORY_MODE } from "../limits/index.ts";
import type { ClusterSpec, MasterSpec } from "../settings/index.ts";
import { isEverywhere, isLoopback } from "../settings/index.ts";
import { type Access, contextName } from "./kubeconfig.ts";
import { ensurePki, withPkiLock } from "./pki.ts";
import { keptAuthority, keptLeaf } from "./pki-files.ts";

/** Authorities and keys that must be the same on all masters. All other certificates are issued by these. */
const API_SHARED = ["ca", "sa", "front-proxy-ca", "front-proxy-client"] as const;
const STORE_SHARED = [STORE_AUTHORITY] as const;
/** If one of these were missing, a master would create an authority of its own, which the other masters do not trust. */
const API_NEEDED = ["ca.crt", "sa.key"] as const;
const STORE_NEEDED = [`${STORE_AUTHORITY}.crt`] as const;

const usesClusterTls = ({ tls }: MasterSpec): boolean => tls?.client?.kind === "cluster" || tls?.peer?.kind === "cluster";
/** Names and addresses that the certificates of these masters must contain. */
function namesOf({ front }: Pick<ClusterSpec, "front">, masters: readonly MasterSpec[]): readonly string[] {
  const shared = front === undefined ? undefined : endpointOf(front);
  const names = [...masters.flatMap(listMasterHosts), ...(shared?.kind === "tcp" && !isEverywhere(shared.host) ? [shared.host] : [])];
  return [...new Set(names)];
}

/** Returns the names for the API's certificate. A machine of `init` is also reached by its own name, which is its host name by default. */
export function apiNames(dataDir: string, cluster: ClusterSpec, masters = cluster.masters): readonly string[] {
  return [...namesOf(cluster, masters), ...(cluster.tlsSan ?? []), ...(isMachineDirectory(dataDir) ? masters.map((m) => m.name) : [])];
}

/** The API's URL for clients: the shared address, or else the master's own. */
export function apiAddress({ front }: Pick<ClusterSpec, "front">, master: MasterSpec): string | undefined {
  const url = front ?? master.apiUrl;
  const at = url === undefined ? undefined : endpointOf(url);
  if (at?.kind !== "tcp" || !isEverywhere(at.host)) return url;
  const host = listMasterHosts(master).find((h) => !isLoopback(h)) ?? "127.0.0.1";
  return `https://${isIP(host) === 6 ? `[${host}]` : host}:${at.port}`;
}

/** Creates or renews the certificates in a data directory for the addresses of the masters that run there. */
export function prepareCertificates(dataDir: string, cluster: ClusterSpec, masters: readonly MasterSpec[]): void {
  const openedHosts = [cluster.storeBindHost ?? []].flat().filter((host) => !isEverywhere(host));
  if (masters.some(usesClusterTls)) ensureStorePki(dataDir, [...new Set([...namesOf(cluster, masters), ...openedHosts])]);
  const serving = masters.find((m) => m.apiUrl !== undefined);
  const server = serving && apiAddress(cluster, serving);
  if (server === undefined) return;
  const ips = apiNames(dataDir, cluster, masters);
  const withdrawn = (readClusterFile(dataDir)?.spec.tlsSan ?? []).filter((name) => !ips.includes(name));
  ensurePki(dataDir, { server, ips, withdrawn, name: cluster.name });
}

/** As the administrator of the cluster in this directory; undefined where it serves no API, or its authority cannot be read. */
export function adminAccess(dataDir: string, cluster: ClusterSpec): Access | undefined {
  const serving = cluster.masters.find((m) => m.apiUrl !== undefined);
  const server = serving && apiAddress(cluster, serving);
  const read = (file: string): string => readFileSync(join(pkiDirectory(dataDir), file), "utf8");
  if (server === undefined) return undefined;
  try {
    const admin = { certPem: read("admin.crt"), keyPem: read("admin.key") };
    return { server, ca: read("ca.crt"), admin, name: contextName(dataDir, cluster.name) };
  } catch {
    return undefined;
  }
}

const newMember = (ca: Issued, hosts: readonly string[], lifetime: Lifetime): Issued =>
  issue(ca, {
    ...lifetime,
    commonName: STORE_MEMBER,
    dnsNames: ["localhost", ...hosts.filter((h) => isIP(h) === 0)],
    ips: [...new Set(["127.0.0.1", "::1", ...hosts.filter((h) => isIP(h) !== 0)])],
  });

function ensureStorePki(dataDir: string, hosts: readonly string[]): Issued {
  const directory = pkiDirectory(dataDir);
  mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
  return withPkiLock(directory, () => {
    const ca = keptAuthority(directory, { file: STORE_AUTHORITY, commonName: STORE_AUTHORITY });
    return keptLeaf(directory, { file: STORE_MEMBER, hosts }, ca, (by, lifetime) => newMember(by, hosts, lifetime));
  });
}

/** The first shared file that is missing in this data directory; undefined when all exist. */
export function findMissingSharedKeyFile(dataDir: string, mine: MasterSpec): string | undefined {
  const needed = [...(mine.apiUrl === undefined ? [] : API_NEEDED), ...(usesClusterTls(mine) ? STORE_NEEDED : [])];
  return needed.map((name) => join(pkiDirectory(dataDir), name)).find((file) => !existsSync(file));
}

/** Creates one folder per master with the shared authorities and certificates for the master's own addresses. `from`: data directories that may
 *  already contain the authorities; the first complete one is used and returned. */
export function makeMachineFolders(
  cluster: ClusterSpec,
  { out, from }: { readonly out: string; readonly from: readonly string[] },
): string | undefined {
  const folders = cluster.masters.map((m) => ({ master: m, dataDir: join(out, m.name) }));
  const isSource = (dataDir: string): boolean => cluster.masters.every((m) => findMissingSharedKeyFile(dataDir, m) === undefined);
  const source = from.find(isSource);
  const first = folders[0]?.dataDir ?? out;
  for (const { master, dataDir } of folders) {
    copyShared(source ?? first, dataDir);
    prepareCertificates(dataDir, cluster, [master]);
  }
  return source;
}

function copyShared(from: string, to: string): void {
  if (from !== to) installSharedKeys(to, sharedKeys(from));
}

/** Contents of the files below `pki` that all masters share, by file name. */
export type SharedKeys = Readonly<Record<string, string>>;
const SHARED_FILES = [...API_SHARED, ...STORE_SHARED].flatMap((file) => [`${file}.crt`, `${file}.key`]);

/** Reads the keys that a new master needs from an existing one. */
export function sharedKeys(dataDir: string): SharedKeys {
  const paths = SHARED_FILES.map((name) => [name, join(pkiDirectory(dataDir), name)] as const);
  return Object.fromEntries(paths.flatMap(([name, path]) => (existsSync(path) ? [[name, readFileSync(path, "utf8")]] : [])));
}

/** Only expected names are written: the keys may come over the network. */
export function installSharedKeys(dataDir: string, keys: SharedKeys): void {
  mkdirSync(pkiDirectory(dataDir), { recursive: true, mode: DIRECTORY_MODE });
  const existing = sharedKeys(dataDir);
  for (const name of SHARED_FILES) {
    const text = keys[name];
    if (text !== undefined && text !== existing[name]) replaceFile(join(pkiDirectory(dataDir), name), text);
  }
}

/** A client certificate for etcd's clients on other machines; undefined when the store does not use the cluster's certificates. */
export function storeClient(dataDir: string): (Issued & { readonly caPem: string }) | undefined {
  const directory = pkiDirectory(dataDir);
  const read = (name: string): string => readFileSync(join(directory, name), "utf8");
  if (!existsSync(join(directory, `${STORE_AUTHORITY}.key`))) return undefined;
  const ca = { certPem: read(`${STORE_AUTHORITY}.crt`), keyPem: read(`${STORE_AUTHORITY}.key`) };
  return { ...issue(ca, { commonName: "root", usages: ["client"] }), caPem: ca.certPem };
}
