import { setTimeout as sleep } from "node:timers/promises";
import { parseGoDuration } from "../../cluster/settings/index.ts";
import { hexId, utf8, utf8Text } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { compareAddresses } from "../../lib/host/node/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { type EtcdApi, prefixEnd, putRequest, rangeRequest } from "../../store/etcd/api/index.ts";
import { type EtcdSettings, listOf } from "./flags.ts";
import { advertisedPeerUrls, nameOf } from "./initial-cluster.ts";
import { urlsOfRecords } from "./srv-records.ts";
import { remoteTlsOf } from "./tls.ts";

/** Where a new cluster's members learn of each other instead of from --initial-cluster. The answer is the settings with that flag filled in. */
export async function discoverCluster(settings: EtcdSettings, log: Log): Promise<EtcdSettings> {
  const domain = settings.get("discovery-srv") ?? "";
  const endpoints = listOf(settings.get("discovery-endpoints"));
  const token = settings.get("discovery-token") ?? "";
  if (domain === "" && endpoints.length === 0 && token === "") return settings;
  if ([domain !== "", endpoints.length > 0, (settings.get("initial-cluster") ?? "") !== ""].filter(Boolean).length > 1)
    throw new OperationError(
      "wrongValue",
      'multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", "discovery", "discovery-endpoints" or "discovery-srv"',
      { fix: "keep one of them" },
    );
  if (domain !== "") return fromNames(settings, domain, log);
  if (endpoints.length === 0 || token === "")
    throw new OperationError("wrongValue", "both --discovery-token and --discovery-endpoints must be set", {
      fix: "--discovery-token TOKEN --discovery-endpoints http://127.0.0.1:2379",
    });
  return fromEtcd(settings, { token, endpoints }, log);
}

// ---------------------------------------------------------------- SRV records

async function fromNames(settings: EtcdSettings, domain: string, log: Log): Promise<EtcdSettings> {
  const urls = await urlsOfRecords("etcd-server", settings, log);
  const isMine = async (url: string): Promise<boolean> =>
    (await Promise.all(advertisedPeerUrls(settings).map((own) => compareAddresses(url, own)))).includes("same");
  const mine = await filtered(urls, isMine);
  if (mine.length === 0) {
    throw new OperationError("wrongValue", `cannot find local etcd member "${nameOf(settings)}" in SRV records of ${domain}`, {
      fix: `--initial-advertise-peer-urls with an address that the records name: ${urls.join() || "there are none"}`,
    });
  }
  // Others get names of their own once they run: ids follow from addresses alone.
  const list = urls.map((url, place) => `${mine.includes(url) ? nameOf(settings) : place}=${url}`);
  return new Map([...settings, ["initial-cluster", list.join()], ["initial-advertise-peer-urls", mine.join()]]);
}

async function filtered(urls: readonly string[], accept: (url: string) => Promise<boolean>): Promise<readonly string[]> {
  const kept = await Promise.all(urls.map(accept));
  return urls.filter((_, i) => kept[i]);
}

// ---------------------------------------------------------------- another etcd

const REGISTRY = "/_etcd/registry";
const ASK_AGAIN_MS = 250;
const REQUEST_TIMEOUT = "5s";

interface Registry {
  readonly token: string;
  readonly endpoints: readonly string[];
}
/** Members write themselves below the cluster's token; the first so many, as its size says, are the cluster. */
async function fromEtcd(settings: EtcdSettings, { token, endpoints }: Registry, log: Log): Promise<EtcdSettings> {
  const { RemoteEtcd } = await import("../../store/etcd/rpc/client/index.ts");
  const { memberIdOf } = await import("../../master/process/index.ts");
  const urls = advertisedPeerUrls(settings);
  const own = `${REGISTRY}/${token}/members/${hexId(memberIdOf(urls, token))}`;
  const api = new RemoteEtcd({ endpoints, ...securityOf(settings) });
  const requestMs = parseGoDuration(settings.get("discovery-request-timeout") ?? REQUEST_TIMEOUT);
  const soon = () => ({ deadlineMonotonicMs: performance.now() + requestMs });
  try {
    const size = await again(log, () => sizeOf(api, token, soon()));
    const first = await again(log, () => membersOf(api, token, soon()));
    if (first.length >= size && !first.slice(0, size).some((m) => m.key === own)) throw new Full("discovery: cluster is full");
    await again(log, () =>
      api.put(soon(), putRequest({ key: utf8(own), value: utf8(urls.map((url) => `${nameOf(settings)}=${url}`).join()) })),
    );
    for (;;) {
      const members = (await again(log, () => membersOf(api, token, soon()))).slice(0, size);
      if (members.length === size) {
        if (!members.some((m) => m.key === own)) throw new Full("discovery: cluster is full");
        const cluster = members.map((m) => m.urls).join();
        log.info("discovery joined cluster successfully", { cluster });
        return new Map([...settings, ["initial-cluster", cluster], ["initial-cluster-token", token]]);
      }
      log.info("waiting for peers from discovery service", { found: members.length, needed: size });
      await sleep(ASK_AGAIN_MS);
    }
  } catch (error) {
    if (!(error instanceof Full)) throw error;
    throw new OperationError("startFailed", error.message, {
      fix: "use another --discovery-token, or start it with --initial-cluster-state existing",
    });
  } finally {
    api.close();
  }
}
/** An answer that no repetition changes. */
class Full extends Error {}

/** As etcd, until the other one answers: it may be starting too. */
async function again<T>(log: Log, ask: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if (error instanceof Full) throw error;
      log.warn("the discovery service did not answer; asking again", { why: error instanceof Error ? error.message : String(error) });
      await sleep(ASK_AGAIN_MS);
    }
  }
}

async function sizeOf(api: EtcdApi, token: string, context: { readonly deadlineMonotonicMs: number }): Promise<number> {
  const key = `${REGISTRY}/${token}/_config/size`;
  const { kvs } = await api.range(context, rangeRequest({ key: utf8(key) }));
  const size = Number(utf8Text(kvs[0]?.value ?? new Uint8Array()));
  if (kvs.length === 0) throw new Full(`discovery: size key not found: put ${key} to the number of members`);
  if (!Number.isSafeInteger(size) || size <= 0) throw new Full("discovery: size key is bad");
  return size;
}

async function membersOf(api: EtcdApi, token: string, context: { readonly deadlineMonotonicMs: number }) {
  const key = utf8(`${REGISTRY}/${token}/members/`);
  const { kvs } = await api.range(context, rangeRequest({ key, rangeEnd: prefixEnd(key) }));
  return kvs
    .toSorted((a, b) => a.createRevision - b.createRevision)
    .map((kv) => ({ key: utf8Text(kv.key), urls: utf8Text(kv.value).trim() }));
}

function securityOf(settings: EtcdSettings) {
  const tls = remoteTlsOf(settings, "discovery-");
  const [name = "", password = settings.get("discovery-password") ?? ""] = (settings.get("discovery-user") ?? "").split(/:(.*)/s);
  return { ...(tls === undefined ? {} : { tls }), ...(name === "" ? {} : { user: { name, password } }) };
}
