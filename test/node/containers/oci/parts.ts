import { type ContainerParts, capabilityNames } from "../../../../src/node/containers/oci/index.ts";
import { CONTAINER, IMAGE, POD } from "../samples.ts";

/** An ordinary container on a machine that can do everything. */
export const PARTS: ContainerParts = {
  container: CONTAINER,
  pod: POD,
  image: { ...IMAGE, command: ["/default"] },
  user: { uid: 0, gid: 0, additionalGids: [] },
  root: "/files",
  namespaces: { network: "/ns/net", ipc: "/ns/ipc", uts: "/ns/uts" },
  podMounts: [{ path: "/etc/hostname", source: "/pod/hostname" }],
  cgroupPath: "/pods/one",
  seesOwnCgroupAlone: true,
  devices: [],
  architecture: "amd64",
  possibleCapabilities: capabilityNames("1ffffffffff"),
  hasOneUser: false,
  mountsMachineState: true,
  oomScoreAdjustMin: -1000,
  openFilesMax: 1_073_741_816,
  defaultProfile: undefined,
};
