import { type Pod, RESOURCES } from "../../kube/api/index.ts";
import { type ApiObject, InformerFactory, type RestClient } from "../../kube/client/index.ts";
import type { Random } from "../../lib/base/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { DEFAULT_PROFILES, type Profiles } from "./config.ts";
import { type Explanation, explain, podInfo } from "./cycle/index.ts";
import { DeviceBinder } from "./device-binder.ts";
import { DeviceMetrics } from "./device-metrics.ts";
import { BIND_DEVICES_MS } from "./limits.ts";
import { asKube } from "./objects.ts";
import { Tracker } from "./tracker.ts";
import { VolumeBinder } from "./volume-binder.ts";

export interface ExplainOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly namespace: string;
  readonly name: string;
  readonly profiles?: Profiles;
  /** When it aborts, the call rejects with its reason. */
  readonly signal?: AbortSignal;
}
export interface PodExplanation extends Explanation {
  /** Where it is; "" while it waits. */
  readonly node: string;
  /** What its condition says of a pod that waits. */
  readonly message: string;
  readonly schedulerName: string;
  /** Says what the verdicts leave out, or why there are none. It is absent if they are complete. */
  readonly caveat?: string;
  /** True if the pod is assigned to a node that does not exist. */
  readonly isNodeMissing?: true;
}

/** Reads the cluster like the scheduler, and returns each plugin's verdict on each node for this pod. Rejects if the pod does not exist. */
export async function explainPod(options: ExplainOptions): Promise<PodExplanation> {
  const { client, clock, random, log, namespace, name, profiles = DEFAULT_PROFILES, signal } = options;
  const object = await client.resource<ApiObject>(RESOURCES.pods, namespace).get(name, signal && { signal });
  const pod = podInfo(asKube(object));
  const condition = pod.status.conditions?.find((c) => c.type === "PodScheduled");
  const facts = {
    node: pod.spec.nodeName ?? "",
    message: condition?.status === "False" ? (condition.message ?? "") : "",
    schedulerName: pod.spec.schedulerName ?? "",
  };
  const withoutVerdicts = (caveat: string): PodExplanation => ({ everywhere: undefined, nodes: [], ...facts, caveat });
  if (facts.node !== "" && !(await hasNode(client, facts.node, signal)))
    return { ...withoutVerdicts(`it is assigned to ${facts.node}, but no node has that name`), isNodeMissing: true };
  const gates = (object as Pod).spec?.schedulingGates?.map((gate) => gate.name) ?? [];
  if (gates.length > 0) return withoutVerdicts(`no scheduler considers it until its scheduling gates are removed: ${gates.join(", ")}`);
  const profile = profiles.of(pod.spec.schedulerName);
  if (profile === undefined) {
    return withoutVerdicts(
      `its scheduler "${facts.schedulerName}" is not a profile of this cluster's scheduler, so another program must place it`,
    );
  }

  const informers = new InformerFactory({ client, clock, random, log });
  const bindingMs = (): number => profile.bindDevicesMs ?? BIND_DEVICES_MS;
  const searchMs = (): number | undefined => profile.searchDevicesMs;
  const hasTaintRules = await servesTaintRules(client, signal);
  const devices = new DeviceBinder({ client, informers, clock, random, bindingMs, searchMs, hasTaintRules, metrics: new DeviceMetrics() });
  const tracker = new Tracker({ informers, devices, volumes: new VolumeBinder(informers) }, () => false, {
    pending: () => {},
    gone: () => {},
    event: () => {},
  });
  tracker.start();
  informers.start();
  try {
    await Promise.race([informers.syncedOrStopped(), rejectOnAbort(signal)]);
    // As if it were not there yet.
    tracker.cluster.removePod(pod.uid, facts.node);
    const { nodeName: _, ...spec } = pod.spec;
    return {
      ...explain({ ...pod, spec }, tracker.cluster, profile.plugins),
      ...facts,
      ...(profiles.extenders.length > 0 && { caveat: "the scheduler's extenders were not asked, and may refuse a node that fits" }),
    };
  } finally {
    await informers.stop();
  }
}

async function hasNode(client: RestClient, name: string, signal: AbortSignal | undefined): Promise<boolean> {
  const { items } = await client
    .resource<ApiObject>(RESOURCES.nodes)
    .list({ fieldSelector: `metadata.name=${name}`, ...(signal && { signal }) });
  return items.length > 0;
}

/** The caller does not know which release the cluster serves, so discovery decides. */
async function servesTaintRules(client: RestClient, signal: AbortSignal | undefined): Promise<boolean> {
  const { group, version, resource } = RESOURCES.deviceTaintRules;
  const path = `/apis/${group}/${version}`;
  const { resources } = await client.json<{ readonly resources: readonly { readonly name: string }[] }>({ method: "GET", path, signal });
  return resources.some(({ name }) => name === resource);
}

const rejectOnAbort = (signal: AbortSignal | undefined): Promise<never> =>
  new Promise((_, reject) => {
    if (signal?.aborted) reject(signal.reason);
    signal?.addEventListener("abort", () => reject(signal.reason), { once: true });
  });
