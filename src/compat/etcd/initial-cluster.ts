import { setTimeout as sleep } from "node:timers/promises";
import type { MasterSpec } from "../../cluster/settings/index.ts";
import { isSecure, type Log } from "../../lib/host/index.ts";
import { compareAddresses } from "../../lib/host/node/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { type EtcdSettings, listOf } from "./flags.ts";
import { normalizeUrl, parseUrls } from "./urls.ts";

// Reads --initial-cluster. As in etcd, only a member's first start checks it. Later starts use it only to find peers.

export const DEFAULT_PEER = "http://localhost:2380";
export const DEFAULT_CLUSTER = `default=${DEFAULT_PEER}`;
const ADVERTISE = "initial-advertise-peer-urls";
/** etcd waits this long too, because a pod's name resolves only some time after its start. */
const RESOLVE_MS_MAX = 30_000;
const RESOLVE_AGAIN_MS = 1_000;

export interface StartContext {
  /** True if the member's identity and its cluster's members come from its data directory. */
  readonly hasData: boolean;
  readonly log: Log;
}

export const nameOf = (settings: EtcdSettings): string => settings.get("name") || "default";
export const advertisedPeerUrls = (settings: EtcdSettings): readonly string[] =>
  parseUrls(ADVERTISE, settings.get(ADVERTISE) || DEFAULT_PEER);
export const haveSameUrls = (a: readonly string[], b: readonly string[]): boolean => a.toSorted().join() === b.toSorted().join();

/** Parses `m1=http://a:2380,m2=http://b:2380`, in which a name may occur more than once. */
export function parseMembers(settings: EtcdSettings, { hasData }: StartContext): Map<string, readonly string[]> {
  const list = settings.get("initial-cluster") ?? "";
  // etcd replaces its default value if the member has a name, even if that value was written out.
  const isDefault = list === "" || (list === DEFAULT_CLUSTER && nameOf(settings) !== "default");
  if (isDefault) return new Map([[nameOf(settings), advertisedPeerUrls(settings)]]);

  const members = new Map<string, readonly string[]>();
  for (const part of listOf(list)) {
    const at = part.indexOf("=");
    const url = at < 0 ? undefined : normalizeUrl(part.slice(at + 1));
    // The name is empty if `etcdctl member add` has listed another member that has not started yet.
    const name = part.slice(0, at).trim();
    if (url !== undefined) members.set(name, [...(members.get(name) ?? []), url]);
    else if (!hasData)
      throw new OperationError("wrongValue", `invalid value "${list}" for flag --initial-cluster: "${part}" is not name=http://host:port`, {
        fix: "--initial-cluster m1=http://127.0.0.1:2380",
      });
  }
  return members;
}

export function listInitialMasters(settings: EtcdSettings, mine: MasterSpec, context: StartContext): readonly MasterSpec[] {
  const members = parseMembers(settings, context);
  if (!context.hasData) checkMembers(members, mine);
  members.set(mine.name, mine.advertisePeerUrls);
  return [...members].flatMap(([name, peerUrls]) => {
    if (name === mine.name) return [mine];
    const isFormerName = haveSameUrls(peerUrls, mine.advertisePeerUrls);
    return isFormerName ? [] : [{ name, clientUrls: [], advertiseClientUrls: [], peerUrls, advertisePeerUrls: peerUrls }];
  });
}

function checkMembers(members: ReadonlyMap<string, readonly string[]>, { name, advertisePeerUrls }: MasterSpec): void {
  const listed = members.get(name);
  if (listed === undefined)
    throw new OperationError("wrongValue", `couldn't find local name "${name}" in the initial cluster configuration`, {
      fix: `add ${name}=${advertisePeerUrls[0]} to --initial-cluster on all members, or correct --name`,
    });
  const duplicate = [...members.values()].flat().find((url, at, all) => all.indexOf(url) !== at);
  if (duplicate !== undefined)
    throw new OperationError("wrongValue", `--initial-cluster has duplicate url ${duplicate}`, { fix: "list each URL once" });
  if (!haveSameUrls(listed, advertisePeerUrls))
    throw new OperationError(
      "wrongValue",
      `--initial-cluster has ${name}=${listed.join()} but --${ADVERTISE} is ${advertisePeerUrls.join()}`,
      {
        fix: `--${ADVERTISE} ${listed.join()}`,
      },
    );
}

/**
 * Advertises the member's URLs as --initial-cluster spells them, because its peers derive its ID from that spelling. As in etcd, both
 * spellings must resolve to the same addresses, unless the member is joining.
 */
export async function adoptListedUrls(settings: EtcdSettings, context: StartContext): Promise<EtcdSettings> {
  const { hasData, log } = context;
  const advertised = advertisedPeerUrls(settings);
  const listed = parseMembers(settings, context).get(nameOf(settings));
  if (listed === undefined || haveSameUrls(listed, advertised)) return settings;

  const isJoining = !hasData && settings.get("initial-cluster-state") === "existing";
  if (!isJoining && !(await resolveAlike(listed, advertised, context))) return settings;
  log.warn("using this member's peer URLs from the initial cluster", { listed: listed.join(), advertised: advertised.join() });
  return new Map([...settings, [ADVERTISE, listed.join()]]);
}

async function resolveAlike(listed: readonly string[], advertised: readonly string[], { hasData, log }: StartContext): Promise<boolean> {
  if (listed.length !== advertised.length) return false;
  const compareWithAdvertised = (url: string) =>
    Promise.all(advertised.filter((other) => isSecure(other) === isSecure(url)).map((other) => compareAddresses(url, other)));
  const deadlineMs = performance.now() + RESOLVE_MS_MAX;
  for (;;) {
    const results = await Promise.all(listed.map(compareWithAdvertised));
    if (results.every((ofUrl) => ofUrl.includes("same"))) return true;
    if (hasData || !results.flat().includes("unknown") || performance.now() > deadlineMs) return false;
    log.warn("failed to resolve URL Host", { urls: [...listed, ...advertised].join() });
    await sleep(RESOLVE_AGAIN_MS);
  }
}
