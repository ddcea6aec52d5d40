import { describe, expect, test } from "vitest";
import type { PersistentVolume, Volume } from "../../../src/kube/api/index.ts";
import { volumeInPod, volumeOfDriver } from "../../../src/kube/csi/translation/index.ts";

const volume = (source: object, more: { readonly labels?: object; readonly annotations?: object; readonly spec?: object } = {}) =>
  ({
    metadata: { name: "pv", labels: more.labels, annotations: more.annotations },
    spec: { ...source, accessModes: ["ReadWriteOnce"], claimRef: { namespace: "shop", name: "data" }, ...more.spec },
  }) as unknown as PersistentVolume;
const zones = (text: string) => ({ labels: { "topology.kubernetes.io/zone": text } });
const gce = { gcePersistentDisk: { pdName: "d" } };

describe("a cloud's volume has the handle by which its driver knows it", () => {
  // Source: the translators of csi-translation-lib.
  const cases = [
    {
      name: "a disk without a zone",
      of: volume(gce),
      driver: "pd.csi.storage.gke.io",
      handle: "projects/UNSPECIFIED/zones/UNSPECIFIED/disks/d",
    },
    {
      name: "a disk of one zone",
      of: volume(gce, zones("a-b1-c")),
      driver: "pd.csi.storage.gke.io",
      handle: "projects/UNSPECIFIED/zones/a-b1-c/disks/d",
    },
    {
      name: "a disk of two",
      of: volume(gce, zones("a-b1-c__a-b1-d")),
      driver: "pd.csi.storage.gke.io",
      handle: "projects/UNSPECIFIED/regions/a-b1/disks/d",
    },
    { name: "a bare id", of: volume({ awsElasticBlockStore: { volumeID: "vol-1" } }), driver: "ebs.csi.aws.com", handle: "vol-1" },
    {
      name: "an id with its zone",
      of: volume({ awsElasticBlockStore: { volumeID: "aws://z/vol-1" } }),
      driver: "ebs.csi.aws.com",
      handle: "vol-1",
    },
    {
      name: "an id without one",
      of: volume({ awsElasticBlockStore: { volumeID: "aws:///vol-1" } }),
      driver: "ebs.csi.aws.com",
      handle: "vol-1",
    },
    { name: "cinder", of: volume({ cinder: { volumeID: "c" } }), driver: "cinder.csi.openstack.org", handle: "c" },
    { name: "a managed disk", of: volume({ azureDisk: { diskURI: "/d", kind: "Managed" } }), driver: "disk.csi.azure.com", handle: "/d" },
    {
      name: "a share",
      of: volume(
        { azureFile: { secretName: "azure-storage-account-acc-secret", shareName: "s" } },
        { annotations: { "kubernetes.io/azure-file-resource-group": "rg" } },
      ),
      driver: "file.csi.azure.com",
      handle: "rg#acc#s#pv#shop",
    },
    { name: "vsphere", of: volume({ vsphereVolume: { volumePath: "[ds] v" } }), driver: "csi.vsphere.vmware.com", handle: "[ds] v" },
    { name: "portworx", of: volume({ portworxVolume: { volumeID: "p" } }), driver: "pxd.portworx.com", handle: "p" },
  ];
  test.each(cases)("$name", ({ of, driver, handle }) =>
    expect(volumeOfDriver(of).spec.csi).toMatchObject({ driver, volumeHandle: handle }),
  );

  const left = [
    { name: "other volumes", of: volume({ nfs: { server: "s", path: "/" } }) },
    { name: "disks of several regions", of: volume(gce, zones("a-b1-c__a-b2-d")) },
    { name: "disks of an unsupported kind", of: volume({ azureDisk: { diskURI: "/d", kind: "Dedicated" } }) },
    { name: "ids that are none", of: volume({ awsElasticBlockStore: { volumeID: "aws://z/disk" } }) },
  ];
  test.each(left)("$name stay as they are", ({ of }) => expect(volumeOfDriver(of)).toBe(of));
});

test("a disk that its modes promise to many nodes is still for one, unless it is only read", () => {
  const modes = (...accessModes: readonly string[]) => volumeOfDriver(volume(gce, { spec: { accessModes } })).spec.accessModes;
  expect(modes("ReadWriteMany")).toEqual(["ReadWriteOnce"]);
  expect(modes("ReadWriteOnce", "ReadOnlyMany")).toEqual(["ReadWriteOnce"]);
  expect(modes("ReadOnlyMany")).toEqual(["ReadOnlyMany"]);
});

test("a volume that a pod names without a claim gets modes of its kind", () => {
  const modes = (source: object) => volumeInPod({ name: "v", ...source } as Volume, "shop")?.accessModes;
  expect(modes({ gcePersistentDisk: { pdName: "d" } })).toEqual(["ReadWriteOnce"]);
  expect(modes({ gcePersistentDisk: { pdName: "d", readOnly: true } })).toEqual(["ReadOnlyMany"]);
  expect(modes({ azureFile: { secretName: "x", shareName: "s" } })).toEqual(["ReadWriteMany"]);
  expect(modes({ emptyDir: {} })).toBeUndefined();
});
