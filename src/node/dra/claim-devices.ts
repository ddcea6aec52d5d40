import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Container, type Pod, RESOURCES, type ResourceClaim, type ResourceSlice, type ResourceStatus } from "../../kube/api/index.ts";
import type { RestClient } from "../../kube/client/index.ts";
import type { Clock, Log, Timer } from "../../lib/host/index.ts";
import { PluginRegistry } from "../plugins/index.ts";
import { type ClaimDriver, type ClaimName, claimDrivers } from "./driver.ts";
import { UNKNOWN_HEALTH } from "./health-watch.ts";
import { AWAY_MS_MAX } from "./limits.ts";
import { claimsOf, refuseClaim, requestsOf } from "./pod-claims.ts";

export interface ClaimDevicesOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  readonly nodeName: string;
  /** The kubelet's folder. */
  readonly root: string;
  /** Called when `resourceStatuses` may return something else. */
  readonly healthChanged: () => void;
}
interface PreparedDevice {
  /** Empty: it belongs to all of the claim's requests. */
  readonly requests: readonly string[];
  readonly cdiIds: readonly string[];
  /** This is the pool's name, a slash and the device's name. Files of releases up to 0.10.0 lack it. */
  readonly name?: string;
}
interface ClaimRecord extends ClaimName {
  /** Uids of this node's pods that use it. */
  readonly pods: readonly string[];
  /** By driver. */
  readonly devices: Readonly<Record<string, readonly PreparedDevice[]>>;
  readonly isPrepared: boolean;
}

/** The devices that drivers prepare for the claims of this node's pods. */
export class ClaimDevices {
  readonly #o: ClaimDevicesOptions;
  readonly #folder: string;
  readonly #registry: PluginRegistry<ClaimDriver>;
  readonly #claims = new Map<string, ClaimRecord>();
  /** Drivers that went: when they stay away, their slices go too. */
  readonly #away = new Map<string, Timer>();
  #present: readonly string[] = [];
  /** One after another: two pods may share a claim. */
  #busy: Promise<unknown> = Promise.resolve();

  constructor(options: ClaimDevicesOptions) {
    this.#o = options;
    this.#folder = join(options.root, "resource-claims");
    const folder = join(options.root, "plugins_registry");
    this.#registry = new PluginRegistry({
      ...options,
      kind: claimDrivers(options),
      folder,
      changed: async (drivers) => this.#follow(drivers),
    });
  }
  async start(): Promise<void> {
    for (const file of await readdir(this.#folder).catch(() => [])) {
      const record = file.endsWith(".json") ? await readRecord(join(this.#folder, file)) : undefined;
      if (record !== undefined) this.#claims.set(record.uid, record);
    }
    // Drivers that come publish theirs anew.
    await this.#wipe().catch((error: Error) => this.#o.log.warn("cannot delete resource slices of this node", { why: error.message }));
    await this.#registry.start();
  }
  stop(): void {
    for (const timer of this.#away.values()) timer.cancel();
    this.#registry.stop();
  }

  /** Gets the devices of a pod's claims ready. Idempotent; rejects with the kubelet's words. */
  prepare(pod: Pod): Promise<void> {
    return this.#inTurn(() => this.#prepare(pod));
  }
  /** Gives back what no other pod of this node uses. */
  release(podUid: string): Promise<void> {
    return this.#inTurn(() => this.#release(podUid));
  }
  /** Names by which the runtime knows what a container is to get. */
  cdiIdsFor(pod: Pod, container: Pick<Container, "name" | "resources">): readonly string[] {
    const ids = [...requestsOf(pod, container)].flatMap(([claimName, requests]) =>
      this.#selectDevices(pod, claimName, requests).flatMap(({ cdiIds }) => cdiIds),
    );
    return [...new Set(ids)];
  }
  /** Returns the health of a container's devices, for its status. */
  resourceStatuses(pod: Pod, { resources }: Pick<Container, "resources">): readonly ResourceStatus[] {
    return (resources?.claims ?? []).flatMap(({ name, request = "" }) => {
      const claimName = claimsOf(pod).find((claim) => claim.name === name)?.claimName ?? "";
      const devices = this.#selectDevices(pod, claimName, [request]).flatMap(({ driver, name: device, cdiIds }) => {
        const resourceID = cdiIds[0] ?? (device && `${driver}/${device}`);
        const health = this.#registry.find(driver)?.health?.read(device ?? "") ?? UNKNOWN_HEALTH;
        return resourceID ? [[resourceID, { resourceID, ...health }] as const] : [];
      });
      // The API refuses a repeated ID, which two shares of one device would have.
      const unique = [...new Map(devices).values()];
      return unique.length === 0 ? [] : [{ name: request === "" ? `claim:${name}` : `claim:${name}/${request}`, resources: unique }];
    });
  }
  /** The request "" selects all devices of the claim. */
  #selectDevices(
    { metadata }: Pod,
    claimName: string,
    requests: readonly string[],
  ): readonly (PreparedDevice & { readonly driver: string })[] {
    const record = [...this.#claims.values()].find((one) => one.name === claimName && one.namespace === metadata.namespace);
    return Object.entries(record?.devices ?? {})
      .flatMap(([driver, devices]) => devices.map((device) => ({ ...device, driver })))
      .filter(({ requests: own }) => own.length === 0 || requests.some((name) => name === "" || own.includes(name)));
  }

  async #prepare(pod: Pod): Promise<void> {
    const { namespace = "", uid } = pod.metadata;
    const found: { readonly claim: ResourceClaim; readonly drivers: readonly string[] }[] = [];
    for (const podClaim of claimsOf(pod)) {
      const { claimName } = podClaim;
      const claim = await this.#o.client
        .resource<ResourceClaim>(RESOURCES.resourceClaims, namespace)
        .get(claimName)
        .catch((error: Error) => {
          throw new Error(`fetch ResourceClaim ${claimName}: ${error.message}`, { cause: error });
        });
      const why = refuseClaim(pod, podClaim, claim);
      if (why !== undefined) throw new Error(why);
      const drivers = [...new Set((claim.status?.allocation?.devices?.results ?? []).map(({ driver }) => driver))];
      for (const driver of drivers) this.#driver(driver);
      found.push({ claim, drivers });
    }
    const wanted: ClaimRecord[] = [];
    for (const { claim, drivers } of found) {
      const record = await this.#use(claim, drivers, uid);
      if (!record.isPrepared) wanted.push(record);
    }
    for (const driver of new Set(wanted.flatMap(({ devices }) => Object.keys(devices)))) await this.#prepareBy(driver, wanted);
    for (const { uid: claimUid } of wanted) await this.#save({ ...this.#record(claimUid), isPrepared: true });
  }
  /** Notes that a pod uses a claim, before a driver hears of it. */
  async #use({ metadata: { name, namespace = "", uid } }: ResourceClaim, drivers: readonly string[], podUid: string): Promise<ClaimRecord> {
    const former = [...this.#claims.values()].find((one) => one.name === name && one.namespace === namespace && one.uid !== uid);
    if (former !== undefined)
      throw new Error(
        `old ResourceClaim with same name ${name} and different UID ${former.uid} still exists (previous pod force-deleted?!)`,
      );
    const known = this.#claims.get(uid);
    const devices = known?.devices ?? Object.fromEntries(drivers.map((driver) => [driver, []]));
    const pods = [...new Set([...(known?.pods ?? []), podUid])];
    return this.#save({ name, namespace, uid, pods, devices, isPrepared: known?.isPrepared === true });
  }
  async #prepareBy(driver: string, wanted: readonly ClaimRecord[]): Promise<void> {
    const own = wanted.filter(({ devices }) => driver in devices);
    const prepared = await this.#driver(driver).prepare(own.map(nameOf));
    for (const { uid } of own) {
      const devices = (prepared.get(uid) ?? []).map((device) => ({
        requests: device.requestNames,
        cdiIds: device.cdiDeviceIds,
        name: `${device.poolName}/${device.deviceName}`,
      }));
      const record = this.#record(uid);
      await this.#save({ ...record, devices: { ...record.devices, [driver]: devices } });
    }
  }

  async #release(podUid: string): Promise<void> {
    for (const record of [...this.#claims.values()]) {
      if (!record.pods.includes(podUid)) continue;
      const pods = record.pods.filter((uid) => uid !== podUid);
      if (pods.length > 0) {
        await this.#save({ ...record, pods });
        continue;
      }
      for (const driver of Object.keys(record.devices)) await this.#driver(driver).unprepare([nameOf(record)]);
      await rm(this.#fileOf(record.uid), { force: true });
      this.#claims.delete(record.uid);
    }
  }

  #driver(name: string): ClaimDriver {
    const driver = this.#registry.find(name);
    if (driver === undefined) throw new Error(`DRA driver ${name} is not registered`);
    return driver;
  }
  #follow(drivers: readonly ClaimDriver[]): void {
    const present = drivers.map(({ name }) => name);
    for (const name of present) {
      this.#away.get(name)?.cancel();
      this.#away.delete(name);
    }
    for (const name of this.#present) if (!present.includes(name)) this.#away.set(name, this.#wipeLater(name));
    this.#present = present;
  }
  #wipeLater(driver: string): Timer {
    return this.#o.clock.after(AWAY_MS_MAX, () => {
      this.#away.delete(driver);
      this.#wipe(driver).catch((error: Error) => {
        this.#o.log.warn("cannot delete resource slices of a driver that is gone, retrying", { driver, why: error.message });
        this.#away.set(driver, this.#wipeLater(driver));
      });
    });
  }
  /** Deletes this node's slices, those of one driver or all. */
  async #wipe(driver?: string): Promise<void> {
    const slices = this.#o.client.resource<ResourceSlice>(RESOURCES.resourceSlices);
    const selector = [`spec.nodeName=${this.#o.nodeName}`, ...(driver === undefined ? [] : [`spec.driver=${driver}`])].join(",");
    for (const { metadata } of (await slices.list({ fieldSelector: selector })).items) await slices.delete(metadata.name);
  }

  #record(uid: string): ClaimRecord {
    return this.#claims.get(uid) as ClaimRecord;
  }
  readonly #fileOf = (uid: string): string => join(this.#folder, `${uid}.json`);
  async #save(record: ClaimRecord): Promise<ClaimRecord> {
    const file = this.#fileOf(record.uid);
    await mkdir(this.#folder, { recursive: true, mode: 0o750 });
    await writeFile(`${file}.new`, JSON.stringify(record), { flush: true, mode: 0o600 });
    await rename(`${file}.new`, file);
    this.#claims.set(record.uid, record);
    return record;
  }
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#busy.then(work, work);
    this.#busy = next.catch(() => {});
    return next;
  }
}

const nameOf = ({ namespace, uid, name }: ClaimName): ClaimName => ({ namespace, uid, name });
/** undefined: a crash left half a file. */
async function readRecord(file: string): Promise<ClaimRecord | undefined> {
  try {
    return JSON.parse(await readFile(file, "utf8")) as ClaimRecord;
  } catch {
    return undefined;
  }
}
