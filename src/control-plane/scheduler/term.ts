import type { Fence, GroupEventRecorder, InformerFactory, RestClient } from "../../kube/client/index.ts";
import type { KubernetesRelease } from "../../kube/meta/index.ts";
import type { Random } from "../../lib/base/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { SchedulerApi } from "./api.ts";
import type { Profiles } from "./config.ts";
import { DeviceBinder } from "./device-binder.ts";
import type { DeviceMetrics } from "./device-metrics.ts";
import { BIND_DEVICES_MS } from "./limits.ts";
import type { SchedulerMetrics } from "./metrics.ts";
import { Scheduler } from "./scheduler.ts";
import { VolumeBinder } from "./volume-binder.ts";

/** The parts that outlive a term. None of them holds a decision. */
interface LastingParts {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly profiles: Profiles;
  readonly release: KubernetesRelease;
  readonly informers: InformerFactory;
  readonly recorder: GroupEventRecorder;
  readonly metrics: SchedulerMetrics;
  readonly deviceMetrics: DeviceMetrics;
}

/**
 * Everything that the scheduler decides or remembers under one acquisition of its Lease. Work that ends after the Lease was lost changes
 * only these objects, which are no longer read, and its writes carry the old fence.
 */
export interface Term {
  readonly scheduler: Scheduler;
  begin(fence: Fence, signal: AbortSignal): void;
}

/** A standby prepares its next term in advance, so that a takeover need not index all pods. Until it begins, the term only mirrors the API. */
export function prepareTerm(parts: LastingParts): Term {
  const { clock, random, log, profiles, informers, recorder, metrics } = parts;
  let fence: Fence | undefined;
  const client = parts.client.withFence(() => fence);
  const volumes = new VolumeBinder(informers);
  const api = new SchedulerApi({ client, informers, recorder, clock, volumes });
  const devices = new DeviceBinder({
    client,
    informers,
    clock,
    random: random.fork("devices"),
    metrics: parts.deviceMetrics,
    hasTaintRules: parts.release.isOn("DRADeviceTaintRules"),
    bindingMs: (pod) => profiles.of(pod.spec.schedulerName)?.bindDevicesMs ?? BIND_DEVICES_MS,
    searchMs: (pod) => profiles.of(pod.spec.schedulerName)?.searchDevicesMs,
  });
  const scheduler = new Scheduler({ informers, volumes, devices, api, profiles, metrics, clock, random: random.fork("ties"), log });
  return {
    scheduler,
    begin: (won, signal) => {
      fence = won;
      scheduler.lead(signal);
    },
  };
}
