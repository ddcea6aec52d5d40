export { addressNumber, parseRange, parseSecondRange } from "./addresses.ts";
export { checkMachine, type MachineCheck } from "./machine-checks.ts";
export { imageSocket, openStoppedImages } from "./node-images.ts";
export { hasAbandonedPods, removeNodes, runtimeDirectory, userNamespaceArguments } from "./remove-nodes.ts";
export { ContainerRuntime, type ContainerRuntimeOptions } from "./runtime.ts";
export { moveVolumes, removeVolumes, syncVolumeFolders } from "./unpacked-volumes.ts";
export { archiveVolumes, readVolumeIndex, unpackVolumes, VolumesUnreadable } from "./volume-archive.ts";
