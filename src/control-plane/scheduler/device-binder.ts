import {
  type DeviceClass,
  type DeviceTaintRule,
  type Pod,
  RESOURCES,
  type ResourceClaim,
  type ResourceSlice,
} from "../../kube/api/index.ts";
import { type InformerFactory, isConflict, isNotFound, type RestClient, timeText } from "../../kube/client/index.ts";
import { CLAIM_IN_USE } from "../../kube/meta/index.ts";
import type { Random } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import { DEFAULT_SCHEDULER } from "./config.ts";
import type { PodInfo, Preparation, Release, Reservation } from "./cycle/index.ts";
import type { DeviceMetrics, WaitResult } from "./device-metrics.ts";
import {
  applyTaintRules,
  DeviceFinder,
  type DeviceObjects,
  EXTENDED_CLAIM,
  hasBindingConditions,
  isOverdue,
  isReserve,
  readinessOf,
} from "./devices/index.ts";
import { DEVICES_POLL_MS, RESERVE_TRIES_MAX } from "./limits.ts";
import { uuidFrom } from "./uuid.ts";

interface DeviceBinderOptions {
  readonly client: RestClient;
  readonly informers: InformerFactory;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: DeviceMetrics;
  /** DeviceTaintRules are watched only if the cluster serves them. */
  readonly hasTaintRules: boolean;
  /** How long a driver may take to prepare devices for this pod. */
  readonly bindingMs: (pod: PodInfo) => number;
  /** How long devices for this pod are searched on one node. Undefined: until a number of choices. */
  readonly searchMs: (pod: PodInfo) => number | undefined;
}
function deviceObjects({ informers, hasTaintRules }: DeviceBinderOptions): DeviceObjects {
  const taintRules = hasTaintRules ? informers.of<DeviceTaintRule>(RESOURCES.deviceTaintRules) : undefined;
  const claims = informers.of<ResourceClaim>(RESOURCES.resourceClaims);
  const slices = informers.of<ResourceSlice>(RESOURCES.resourceSlices);
  const classes = informers.of<DeviceClass>(RESOURCES.deviceClasses).lister;
  return {
    claim: (namespace, name) => claims.lister.get(`${namespace}/${name}`),
    claims: () => claims.lister.list(),
    claimsVersion: () => claims.revision,
    slices: () => {
      const rules = taintRules?.lister.list() ?? [];
      return rules.length === 0 ? slices.lister.list() : slices.lister.list().map((slice) => applyTaintRules(slice, rules));
    },
    slicesVersion: () => `${slices.revision} ${taintRules?.revision}`,
    classes: () => classes.list(),
    classOf: (name) => classes.get(name),
  };
}

/** Why devices are not ready for a pod. */
class WaitError extends Error {
  override readonly name = "WaitError";
  readonly result: WaitResult;
  constructor(result: WaitResult, message: string) {
    super(message);
    this.result = result;
  }
}

/** Writes into claims which devices they have and which pods use them, and waits until drivers have prepared the devices. */
export class DeviceBinder {
  readonly finder: DeviceFinder;
  readonly metrics: DeviceMetrics;
  readonly hasTaintRules: boolean;
  readonly #o: DeviceBinderOptions;
  constructor(options: DeviceBinderOptions) {
    this.#o = options;
    this.metrics = options.metrics;
    this.hasTaintRules = options.hasTaintRules;
    this.finder = new DeviceFinder({
      objects: deviceObjects(options),
      shareId: () => uuidFrom(options.random),
      nowMs: () => options.clock.wallMs(),
      monotonicMs: () => options.clock.monotonicMs(),
      searchMs: options.searchMs,
      bindingMs: options.bindingMs,
    });
  }
  #claims(namespace: string) {
    return this.#o.client.resource<ResourceClaim>(RESOURCES.resourceClaims, namespace);
  }

  /** Returns the claims as they are then. */
  async reserve(pod: PodInfo, steps: readonly Preparation[]): Promise<readonly ResourceClaim[]> {
    const claims: ResourceClaim[] = [];
    try {
      for (const step of steps.filter(isReserve)) {
        const claim = step.extended === undefined ? await this.#reserve(pod, step, step.claim) : await this.#make(pod, step);
        this.finder.claims.wrote(claim);
        this.finder.settle([step]);
        claims.push(claim);
      }
    } catch (error) {
      await this.release(pod, claims);
      throw error;
    }
    return claims;
  }
  async #reserve(pod: PodInfo, { namespace, allocation }: Reservation, name: string): Promise<ResourceClaim> {
    const claims = this.#claims(namespace);
    for (let tries = 1; ; tries++) {
      const found = await claims.get(name);
      const { status, metadata } = found;
      if (metadata.deletionTimestamp !== undefined) throw new Error(`claim ${namespace}/${name} got deleted in the meantime`);
      if (allocation !== undefined && status?.allocation !== undefined)
        throw new Error(`claim ${namespace}/${name} got allocated elsewhere in the meantime`);
      const given = allocation ?? status?.allocation;
      if (given === undefined) throw new Error(`claim ${namespace}/${name} got deallocated elsewhere in the meantime`);
      const users = status?.reservedFor ?? [];
      if (users.some(({ uid }) => uid === pod.uid)) return found;
      try {
        const finalizers = [...(metadata.finalizers ?? []), CLAIM_IN_USE];
        const isHeld = allocation === undefined || metadata.finalizers?.includes(CLAIM_IN_USE) === true;
        const held = isHeld ? found : await claims.update({ ...found, metadata: { ...metadata, finalizers } });
        const reservedFor = [...users, { resource: "pods", name: pod.name, uid: pod.uid }];
        const allocationTimestamp = given.allocationTimestamp ?? timeText(this.#o.clock.wallMs());
        return await claims.updateStatus({ ...held, status: { ...status, allocation: { ...given, allocationTimestamp }, reservedFor } });
      } catch (error) {
        if (!isConflict(error) || tries >= RESERVE_TRIES_MAX) throw error;
      }
    }
  }
  /** Makes the claim for extended resources, and says in the pod's status which container uses which of its requests. */
  async #make(pod: PodInfo, step: Reservation): Promise<ResourceClaim> {
    const { requests = [], mappings = [] } = step.extended ?? {};
    const owner = { apiVersion: "v1", kind: "Pod", name: pod.name, uid: pod.uid, controller: true };
    const metadata = {
      generateName: `${pod.name}-extended-resources-`,
      annotations: { [EXTENDED_CLAIM]: "true" },
      ownerReferences: [owner],
    };
    const made = await this.#create(step.namespace, { metadata, spec: { devices: { requests } } });
    try {
      const claim = await this.#reserve(pod, step, made.metadata.name);
      const extendedResourceClaimStatus = { requestMappings: mappings, resourceClaimName: made.metadata.name };
      const patch = { metadata: { uid: pod.uid }, status: { extendedResourceClaimStatus } };
      await this.#o.client
        .resource<Pod>(RESOURCES.pods, pod.namespace)
        .unread.patch(pod.name, "strategic", patch, { subresource: "status" });
      return claim;
    } catch (error) {
      await this.#delete(made);
      throw error;
    }
  }

  async #create(namespace: string, claim: object): Promise<ResourceClaim> {
    try {
      const made = await this.#claims(namespace).create(claim as never);
      this.metrics.created("success");
      return made;
    } catch (error) {
      this.metrics.created("failure");
      throw error;
    }
  }

  /** The pod will not run with these claims now. What cannot be written is left to the controller of claims. */
  async release(pod: PodInfo, claims: readonly ResourceClaim[]): Promise<void> {
    for (const claim of claims)
      try {
        if (claim.metadata.annotations?.[EXTENDED_CLAIM] === "true") await this.#delete(claim);
        else {
          const { namespace = "", name, uid } = claim.metadata;
          const reservedFor = [{ $patch: "delete", uid: pod.uid }];
          const patch = { metadata: { uid }, status: { reservedFor } };
          this.finder.claims.wrote(await this.#claims(namespace).patch(name, "strategic", patch, { subresource: "status" }));
        }
      } catch {}
  }
  async #delete(claim: ResourceClaim): Promise<void> {
    const { namespace = "", name, uid } = claim.metadata;
    const claims = this.#claims(namespace);
    try {
      const { metadata, ...rest } = await claims.get(name);
      if (metadata.uid !== uid) return;
      const finalizers = (metadata.finalizers ?? []).filter((one) => one !== CLAIM_IN_USE);
      if (finalizers.length !== (metadata.finalizers ?? []).length) await claims.update({ ...rest, metadata: { ...metadata, finalizers } });
      await claims.delete(name, { preconditions: { uid } });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
  /** Frees what an unschedulable pod cannot use where it is. */
  async giveBack({ kind, claim }: Release): Promise<void> {
    if (kind === "delete") return this.#delete(claim);
    const { allocation: _, reservedFor: _users, devices: _devices, ...status } = claim.status;
    await this.#claims(claim.metadata.namespace ?? "").updateStatus({ ...claim, status });
  }

  /** Waits for the binding conditions of devices. `tell`: called if there are some. Rejects when they failed or take too long. */
  async ready(pod: PodInfo, claims: readonly ResourceClaim[], signal: AbortSignal, tell: () => void): Promise<void> {
    const waiting = claims.filter(hasBindingConditions);
    if (waiting.length === 0) return;
    tell();
    const { clock } = this.#o;
    const beganMs = clock.monotonicMs();
    const ended = (result: WaitResult): void =>
      this.metrics.waited(pod.spec.schedulerName ?? DEFAULT_SCHEDULER, claims, result, clock.monotonicMs() - beganMs);
    try {
      await this.#prepared(pod, waiting, signal);
      ended("success");
    } catch (error) {
      ended(error instanceof WaitError ? error.result : "error");
      throw error;
    }
  }
  async #prepared(pod: PodInfo, waiting: readonly ResourceClaim[], signal: AbortSignal): Promise<void> {
    const limitMs = this.#o.bindingMs(pod);
    const end = this.#o.clock.monotonicMs() + limitMs;
    while (!waiting.every((claim) => this.#isReady(claim, limitMs))) {
      if (signal.aborted || this.#o.clock.monotonicMs() >= end)
        throw new WaitError("timeout", "device binding timeout: context deadline exceeded");
      await pause(this.#o.clock, DEVICES_POLL_MS);
    }
  }
  #isReady({ metadata: { namespace = "", name } }: ResourceClaim, limitMs: number): boolean {
    const claim = this.finder.claims.get(namespace, name);
    if (claim === undefined) throw new Error(`could not find ResourceClaim "${namespace}/${name}"`);
    const readiness = readinessOf(claim);
    if (readiness.kind === "failed") throw new WaitError("failure", `device binding failed: ${readiness.why}`);
    if (readiness.kind === "waits" && isOverdue(claim, this.#o.clock.wallMs(), limitMs))
      throw new WaitError("timeout", `device binding timeout: claim=${name}`);
    return readiness.kind === "ready";
  }
}
