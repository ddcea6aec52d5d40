// Three correct clients of the Kubernetes API. Each `bug` changes one decision of a client.
import { setTimeout as sleep } from "node:timers/promises";
import { ApiCalls, type ApiObject, configMapsPath, revisionOf, WatchExpired } from "../api-calls.ts";
import { type Context, LEASE_SECONDS, RETRY_MS, WORK_EVERY_MS } from "./context.ts";

/** The watched namespace changes every second, so a watch that is silent for this long is dead. */
const SILENCE_MS_MAX = 10_000;
const CALL_MS_MAX = 3_000;
const CONFLICT = 409;

const connect = ({ name }: Pick<Context, "name">): ApiCalls => new ApiCalls("client", { userAgent: name, callMsMax: CALL_MS_MAX });

async function retry<T>(attempt: () => Promise<T>): Promise<T> {
  for (; ; await sleep(2 * RETRY_MS)) {
    const [result] = await Promise.allSettled([attempt()]);
    if (result.status === "fulfilled") return result.value;
  }
}

async function requireStatus(sending: ReturnType<ApiCalls["send"]>, alsoAllowed?: number): Promise<ApiObject> {
  const { status, object } = await sending;
  if (status >= 300 && status !== alsoAllowed) throw new Error(`status ${status}`);
  return object;
}

export async function watchConfigMaps(context: Context<"no-version" | "ignores-410" | "no-timeout">): Promise<void> {
  const { bug, scope, endpoints, record } = context;
  const [calls, url] = [connect(context), endpoints[0] + configMapsPath(scope)];
  let seen: number | undefined;
  await retry(async () => {
    const omitsVersion = seen !== undefined && bug === "no-version";
    if (seen === undefined) {
      seen = await calls.list(url);
      record("list", seen);
    }
    try {
      const events = calls.watch(url, omitsVersion ? "" : `resourceVersion=${seen}`, bug === "no-timeout" ? undefined : SILENCE_MS_MAX);
      for await (const { type, object } of events) {
        seen = revisionOf(object);
        record(type === "DELETED" ? "delete" : "put", seen, object.metadata.name);
      }
    } catch (error) {
      if (error instanceof WatchExpired && bug !== "ignores-410") seen = undefined;
    }
    throw new Error("the watch ended");
  });
}

/** After a retry, it counts the copies of its job. */
export async function createJobs(context: Context<"generate-name">): Promise<void> {
  const [calls, url] = [connect(context), context.endpoints[0] + configMapsPath(context.scope)];
  for (let job = 0; ; job++, await sleep(WORK_EVERY_MS)) {
    const metadata = { [context.bug === "generate-name" ? "generateName" : "name"]: `job-${job}`, labels: { job: `${job}` } };
    let attempts = 0;
    await retry(() => {
      attempts++;
      return requireStatus(calls.send("POST", url, { metadata }), CONFLICT);
    });
    context.progress();
    if (attempts === 1) continue;
    const { items = [] } = await retry(() => requireStatus(calls.send("GET", `${url}?labelSelector=job=${job}`)));
    if (items.length > 1) context.harm("stored twice");
  }
}

/** It is the only candidate, so it can take its Lease again whenever the API allows. */
export async function writeAsLeader(context: Context<"leads-on">): Promise<void> {
  const { name, scope, endpoints } = context;
  const calls = connect(context);
  const leases = `${endpoints[0]}/apis/coordination.k8s.io/v1/namespaces/${scope}/leases`;
  const configMaps = endpoints[0] + configMapsPath(scope);
  const create = (url: string) => retry(() => requireStatus(calls.send("POST", url, { metadata: { name } }), CONFLICT));
  await create(leases);

  let expiryMs = 0;
  const renew = async (): Promise<void> => {
    const { metadata } = await requireStatus(calls.send("GET", `${leases}/${name}`));
    const now = new Date();
    const spec = { holderIdentity: name, leaseDurationSeconds: LEASE_SECONDS, renewTime: now.toISOString().replace("Z", "000Z") };
    await requireStatus(calls.send("PUT", `${leases}/${name}`, { metadata, spec }));
    expiryMs = now.getTime() + LEASE_SECONDS * 1_000;
  };
  const keepRenewing = async (): Promise<void> => {
    for (; ; await sleep((LEASE_SECONDS * 1_000) / 4)) await retry(renew);
  };
  await retry(renew);
  void keepRenewing();
  await create(configMaps);
  for (let count = 0; ; count++, await sleep(WORK_EVERY_MS)) {
    const leftMs = expiryMs - Date.now();
    if (leftMs < CALL_MS_MAX && context.bug !== "leads-on") continue;
    const response = await calls.send("PATCH", `${configMaps}/${name}`, { data: { count: `${count}` } }).catch(() => undefined);
    if (response?.status !== 200) continue;
    if (leftMs < 0) context.harm("wrote without its lock");
    context.progress();
  }
}
