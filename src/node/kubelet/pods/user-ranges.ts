import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Pod } from "../../../kube/api/index.ts";
import type { CriApi, Namespaces } from "../../cri/api/index.ts";
import { namespacesOf } from "../config/index.ts";
import { podFolder } from "./folders.ts";

/** Ids of a pod with users of its own. Source: the kubelet. */
const IDS = 65_536;
/** Ranges between those that systemd gives to containers and the kernel's last: nothing else on a machine uses them. */
const FIRST = 28_672;
const COUNT = 4_093;

/** The namespaces of a pod, whose users are its own where it asks for that. */
export function podNamespaces(root: string, pod: Pod): Namespaces {
  const namespaces = namespacesOf(pod);
  if (pod.spec.hostUsers !== false) return namespaces;
  const ids = [{ containerId: 0, hostId: rangeOf(root, pod.metadata.uid) * IDS, length: IDS }];
  return { ...namespaces, users: { uids: ids, gids: ids } };
}

/**
 * The range stands in a file of the pod's folder: it is kept as long as that, also when the kubelet starts anew, and given back with it. All at once, so that
 * no other pod takes the same.
 */
function rangeOf(root: string, uid: string): number {
  const own = readRange(root, uid);
  if (own !== undefined) return own;
  const pods = join(root, "pods");
  const used = new Set(existsSync(pods) ? readdirSync(pods).map((name) => readRange(root, name)) : []);
  // Other nodes of the same machine begin elsewhere.
  const start = createHash("sha256").update(root).digest().readUInt32BE() % COUNT;
  const free = Array.from({ length: COUNT }, (_, i) => FIRST + ((start + i) % COUNT)).find((range) => !used.has(range));
  if (free === undefined) throw new Error("could not find an empty slot to allocate a user namespace");
  const file = fileOf(root, uid);
  mkdirSync(podFolder(root, uid), { recursive: true, mode: 0o755 });
  writeFileSync(`${file}.new`, String(free));
  renameSync(`${file}.new`, file);
  return free;
}
const fileOf = (root: string, uid: string): string => join(podFolder(root, uid), "user-range");
function readRange(root: string, uid: string): number | undefined {
  const file = fileOf(root, uid);
  return existsSync(file) ? Number(readFileSync(file, "utf8")) : undefined;
}

/** Rejects, with the kubelet's words, where a pod asks for users of its own and its handler has none. */
export async function checkUsers(cri: CriApi, pod: Pod, handler: string): Promise<void> {
  if (pod.spec.hostUsers !== false) return;
  const { handlers = [] } = await cri.info();
  if (handlers.find(({ name }) => name === handler)?.userNamespaces === true) return;
  const who = handler === "" ? "runtime does" : `RuntimeClass handler ${JSON.stringify(handler)} does`;
  throw new Error(`can't set \`spec.hostUsers: false\`, ${who} not support user namespaces`);
}
