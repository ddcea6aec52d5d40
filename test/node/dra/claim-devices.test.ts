// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type Pod, RESOURCES, type ResourceClaim } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { RegistrationService } from "../../../src/lib/wire/gen/csi-registration.ts";
import { DRAPluginService } from "../../../src/lib/wire/gen/dra-dra.ts";
import { DRAResourceHealthService, HealthStatus } from "../../../src/lib/wire/gen/dra-health.ts";
import { ClaimDevices } from "../../../src/node/dra/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { serveSocket } from "../../kit/socket-service.ts";
import { stored } from "../../kit/stored.ts";
import { until } from "../../kit/until.ts";

const DRIVER = "gpu.test";
interface Asked {
  readonly claims: readonly { readonly uid: string; readonly name: string }[];
}
/** A driver that has a device for each request of a claim, `front` and `back`. */
class GpuDriver {
  readonly calls: string[] = [];
  refusal = "";
  status: unknown;
  sendHealth: ((response: object) => void) | undefined;
  readonly #ends: (() => void)[] = [];
  readonly #versions: readonly string[];
  readonly #root: string;
  constructor(root: string, versions: readonly string[] = ["v1.DRAPlugin", "v1beta1.DRAPlugin"]) {
    this.#root = root;
    this.#versions = versions;
  }
  async start(): Promise<void> {
    for (const folder of ["plugins", "plugins_registry"]) mkdirSync(join(this.#root, folder), { recursive: true });
    const endpoint = join(this.#root, "plugins/dra.sock");
    const called = (name: string, request: never): void => {
      this.calls.push(`${name} ${((request as Asked).claims ?? []).map((claim) => claim.name).join()}`);
    };
    const version = (this.#versions[0] ?? "").split(".")[0] ?? "";
    const service = Object.fromEntries(
      Object.entries(DRAPluginService).map(([name, method]) => [
        name,
        { ...method, path: method.path.replace(".dra.v1.", `.dra.${version}.`) },
      ]),
    );
    const deviceOf = (claim: string, request: string): object => ({
      requestNames: [request],
      poolName: "p",
      deviceName: request,
      cdiDeviceIds: [`gpu.test/card=${claim}-${request}`],
    });
    const answers = {
      nodePrepareResources: ({ claims }: Asked) => ({
        claims: claims.map(({ uid, name }) => ({
          key: uid,
          value: { error: this.refusal, devices: ["front", "back"].map((request) => deviceOf(name, request)) },
        })),
      }),
      nodeUnprepareResources: ({ claims }: Asked) => ({ claims: claims.map(({ uid }) => ({ key: uid, value: {} })) }),
    };
    const healthPath = `/${this.#versions.find((name) => name.endsWith("Health"))}/NodeWatchResources`;
    const health = { ...DRAResourceHealthService.nodeWatchResources, path: healthPath };
    const streams = {
      health: (send: (response: object) => void) => {
        this.sendHealth = send;
      },
    };
    this.#ends.push(await serveSocket({ socket: endpoint, service: { ...service, health } as never, answers, streams, called }));
    const announced = {
      getInfo: () => ({ type: "DRAPlugin", name: DRIVER, endpoint, supportedVersions: this.#versions }),
      notifyRegistrationStatus: (status: object) => {
        this.status = status;
      },
    };
    this.#ends.push(
      await serveSocket({ socket: join(this.#root, "plugins_registry/gpu.sock"), service: RegistrationService, answers: announced }),
    );
    await until("it is registered, or refused", () => this.status !== undefined);
  }
  stop(): void {
    for (const end of this.#ends.splice(0)) end();
    rmSync(join(this.#root, "plugins_registry/gpu.sock"), { force: true });
  }
}

let api: SecureApi;
let client: RestClient;
let root: string;
let clock: MovableClock;
let devices: ClaimDevices;
let healthChanges = 0;
const open = async (): Promise<void> => {
  devices = new ClaimDevices({ client, clock, log: SILENT, nodeName: "n1", root, healthChanged: () => void healthChanges++ });
  await devices.start();
};
beforeAll(async () => {
  api = await openSecureApi();
  client = api.as("root", ["system:masters"]);
});
afterAll(() => api.stop());
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "dra-"));
  clock = new MovableClock();
  await open();
});
afterEach(() => {
  devices.stop();
  rmSync(root, { recursive: true });
});

let last = 0;
/** A claim as the scheduler leaves it. */
async function claimFor(...pods: readonly string[]): Promise<ResourceClaim> {
  const claims = client.resource<ResourceClaim>(RESOURCES.resourceClaims, "default");
  const name = `claim-${++last}`;
  const requests = ["front", "back"].map((request) => ({ name: request, exactly: { deviceClassName: "gpu" } }));
  await claims.create({ metadata: { name }, spec: { devices: { requests } } } as never);
  const results = requests.map((request) => ({ request: request.name, driver: DRIVER, pool: "p", device: request.name }));
  const reservedFor = pods.map((uid) => ({ resource: "pods", name: uid, uid }));
  return claims.patch(name, "merge", { status: { allocation: { devices: { results } }, reservedFor } }, { subresource: "status" });
}
const podWith = (uid: string, claim: ResourceClaim, request?: string): Pod =>
  stored<Pod>({
    metadata: { name: uid, namespace: "default", uid },
    spec: {
      resourceClaims: [{ name: "gpu", resourceClaimName: claim.metadata.name }],
      containers: [{ name: "c", resources: { claims: [{ name: "gpu", ...(request === undefined ? {} : { request }) }] } }, { name: "d" }],
    },
  });
const idsOf = (pod: Pod): readonly (readonly string[])[] => pod.spec.containers.map((container) => devices.cdiIdsFor(pod, container));

test.each([["v1.DRAPlugin"], ["v1beta1.DRAPlugin"]])(
  "a driver that speaks %s prepares a claim once for all pods of the node, and takes it back from the last",
  async (version) => {
    const driver = new GpuDriver(root, [version]);
    await driver.start();
    expect(driver.status).toEqual({ pluginRegistered: true, error: "" });
    const claim = await claimFor("one", "two");
    const { name } = claim.metadata;
    const [one, two] = [podWith("one", claim), podWith("two", claim, "back")];
    await devices.prepare(one);
    await devices.prepare(two);
    expect(idsOf(one)).toEqual([[`gpu.test/card=${name}-front`, `gpu.test/card=${name}-back`], []]);
    expect(idsOf(two)).toEqual([[`gpu.test/card=${name}-back`], []]);
    await devices.release("one");
    expect(driver.calls).toEqual([`nodePrepareResources ${name}`]);
    // The next process knows it too.
    devices.stop();
    await open();
    expect(idsOf(two)).toEqual([[`gpu.test/card=${name}-back`], []]);
    await until("the driver is known again", () =>
      devices.release("two").then(
        () => true,
        () => false,
      ),
    );
    expect(driver.calls).toEqual([`nodePrepareResources ${name}`, `nodeUnprepareResources ${name}`]);
    expect(idsOf(two)).toEqual([[], []]);
    driver.stop();
  },
);

test.each(["v1.DRAResourceHealth", "v1alpha1.DRAResourceHealth"])(
  "the health that a driver reports with %s counts until its timeout",
  async (service) => {
    const driver = new GpuDriver(root, ["v1.DRAPlugin", service]);
    await driver.start();
    const claim = await claimFor("one");
    const pod = podWith("one", claim, "back");
    await devices.prepare(pod);
    const readStatuses = () => pod.spec.containers.flatMap((container) => devices.resourceStatuses(pod, container));
    const statuses = (health: object) => [
      { name: "claim:gpu/back", resources: [{ resourceID: `gpu.test/card=${claim.metadata.name}-back`, ...health }] },
    ];
    expect(readStatuses()).toEqual(statuses({ health: "Unknown" }));
    const send = await until("the stream is open", () => driver.sendHealth);
    const changesBefore = healthChanges;
    send({
      devices: [
        {
          device: { poolName: "p", deviceName: "back" },
          health: HealthStatus.UNHEALTHY,
          message: "é".repeat(600),
          healthCheckTimeoutSeconds: 600,
        },
      ],
    });
    await until("the change is announced", () => healthChanges > changesBefore);
    clock.advance(60_000);
    expect(readStatuses()).toEqual(statuses({ health: "Unhealthy", message: `${"é".repeat(510)}...` }));
    clock.advance(600_000);
    expect(readStatuses()).toEqual(statuses({ health: "Unknown" }));
    expect(healthChanges).toBe(changesBefore + 2);
    driver.stop();
  },
);

test("a pod is told why it does not get its devices", async () => {
  const claim = await claimFor("one");
  const { name, uid } = claim.metadata;
  const failure = (pod: Pod): Promise<string> =>
    devices.prepare(pod).then(
      () => "",
      (error: Error) => error.message,
    );
  expect(await failure(podWith("one", claim))).toBe(`DRA driver ${DRIVER} is not registered`);
  expect(await failure(podWith("other", claim))).toBe(`pod other (other) is not allowed to use ResourceClaim ${name} (${uid})`);
  expect(await failure(podWith("one", stored<ResourceClaim>({ metadata: { name: "none" } })))).toMatch(
    /^fetch ResourceClaim none: .*not found/,
  );
  const driver = new GpuDriver(root);
  driver.refusal = "the card is hot";
  await driver.start();
  expect(await failure(podWith("one", claim))).toBe(`NodePrepareResources failed for ResourceClaim ${name}: the card is hot`);
  driver.refusal = "";
  expect(await failure(podWith("one", claim))).toBe("");
  driver.stop();
});

test("a driver that speaks another interface is told so", async () => {
  const driver = new GpuDriver(root, ["v9.DRAPlugin"]);
  await driver.start();
  expect(driver.status).toEqual({
    pluginRegistered: false,
    error: "it offers v9.DRAPlugin, and this node speaks v1.DRAPlugin and v1beta1.DRAPlugin",
  });
  driver.stop();
});

test("slices of a driver that stays away are deleted, and those of other nodes stay", async () => {
  const driver = new GpuDriver(root);
  await driver.start();
  const slices = client.resource(RESOURCES.resourceSlices);
  for (const nodeName of ["n1", "n2"])
    await slices.create({
      metadata: { name: `slice-${nodeName}` },
      spec: { driver: DRIVER, nodeName, pool: { name: nodeName, generation: 1, resourceSliceCount: 1 }, devices: [] },
    } as never);
  driver.stop();
  const names = async (): Promise<readonly string[]> => (await slices.list()).items.map(({ metadata }) => metadata.name);
  await until("they are gone", async () => {
    clock.advance(10_000);
    return (await names()).length === 1;
  });
  expect(await names()).toEqual(["slice-n2"]);
});
