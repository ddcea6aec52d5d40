import { expect, onTestFinished, test, vi } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { buildApiConfig } from "../../src/master/process/api/api-settings.ts";
import { openSecureApi } from "../kit/secure-api.ts";

test("a Service is never given a master's port, which no node would open for it", async () => {
  const masters = [{ name: "m3", clientUrls: ["http://127.0.0.1:32379"], peerUrls: ["http://127.0.0.1:32380"] }];
  const config = buildApiConfig({ masters } as never, {} as never, undefined);
  const api = await openSecureApi({ ...config, nodePorts: { from: 32_379, to: 32_381 } });
  onTestFinished(() => api.stop());
  const services = api.as("admin", ["system:masters"]).resource(RESOURCES.services, "default");
  const create = (name: string) => services.create({ metadata: { name }, spec: { type: "NodePort", ports: [{ port: 80 }] } });
  expect(await create("first")).toMatchObject({ spec: { ports: [{ nodePort: 32_381 }] } });
  await expect(create("second")).rejects.toThrow("range is full");
});

test("a full range of node ports costs fewer writes than it has ports", async () => {
  const ports = Array.from({ length: 100 }, (_, i) => ({ name: `p${i}`, port: 1 + i }));
  const api = await openSecureApi({ nodePorts: { from: 30_000, to: 30_000 + ports.length - 1 } });
  onTestFinished(() => api.stop());
  const services = api.as("admin", ["system:masters"]).resource(RESOURCES.services, "default");
  const create = (name: string) => services.create({ metadata: { name }, spec: { type: "NodePort", ports } });
  await create("first");
  const writes = vi.spyOn(api.etcd, "txn");
  onTestFinished(() => writes.mockRestore());
  await expect(create("second")).rejects.toThrow("range is full");
  expect(writes).toHaveBeenCalled();
  expect(writes.mock.calls.length).toBeLessThan(ports.length);
});

test.each(["10.96.0.0/26", "fd00::/122"])("a full range of addresses, %s, costs one read of keys and few writes", async (cidr) => {
  const addresses = cidr.includes(":") ? 63 : 62;
  const api = await openSecureApi({ serviceCidrs: [cidr] });
  onTestFinished(() => api.stop());
  const services = api.as("admin", ["system:masters"]).resource(RESOURCES.services, "default");
  const create = (name: string) => services.create({ metadata: { name }, spec: { ports: [{ port: 80 }] } });
  // The Service `kubernetes` has the first address.
  for (let i = 1; i < addresses; i++) await create(`s${i}`);
  const [reads, writes] = [vi.spyOn(api.etcd, "range"), vi.spyOn(api.etcd, "txn")];
  onTestFinished(() => void vi.restoreAllMocks());
  await expect(create("last")).rejects.toThrow("range is full");
  expect(reads.mock.calls.filter(([, request]) => request.keysOnly)).toHaveLength(1);
  expect(writes.mock.calls.length).toBeLessThan(addresses);
});
