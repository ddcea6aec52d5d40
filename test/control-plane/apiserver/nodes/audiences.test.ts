import { expect, test } from "vitest";
import { audienceFault } from "../../../../src/control-plane/apiserver/nodes/audiences.ts";
import type { Pod } from "../../../../src/kube/api/index.ts";
import { user } from "../reader.ts";

// A node may have tokens for the audiences that the drivers of its pods' volumes ask for.

const STORED: Readonly<Record<string, object>> = {
  "persistentvolumeclaims/old": { spec: { volumeName: "old" } },
  "persistentvolumeclaims/new": { spec: { volumeName: "new" } },
  "persistentvolumes/old": { metadata: { name: "old" }, spec: { azureDisk: { diskURI: "/d", kind: "Managed" } } },
  "persistentvolumes/new": { metadata: { name: "new" }, spec: { csi: { driver: "disk.csi.azure.com", volumeHandle: "/d" } } },
  "csidrivers/disk.csi.azure.com": { spec: { tokenRequests: [{ audience: "azure" }] } },
};
const parts = {
  reader: { get: async (_group: string, resource: string, _namespace: string, name: string) => STORED[`${resource}/${name}`] },
  isAuthorized: () => false,
} as unknown as Parameters<typeof audienceFault>[3];

test.each([
  { name: "a driver's claim", volume: { persistentVolumeClaim: { claimName: "new" } }, isAllowed: true },
  { name: "a cloud's claim", volume: { persistentVolumeClaim: { claimName: "old" } }, isAllowed: true },
  { name: "a cloud's disk without a claim", volume: { azureDisk: { diskURI: "/d", kind: "Managed" } }, isAllowed: true },
  { name: "another volume", volume: { emptyDir: {} }, isAllowed: false },
])("$name: $isAllowed", async ({ volume, isAllowed }) => {
  const pod = { metadata: { name: "p", namespace: "shop" }, spec: { volumes: [{ name: "v", ...volume }] } } as unknown as Pod;
  const request = { user: user("system:node:n1"), namespace: "shop", name: "default" } as Parameters<typeof audienceFault>[2];
  expect((await audienceFault(["azure"], pod, request, parts)) === undefined).toBe(isAllowed);
});
