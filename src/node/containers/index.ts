export { addressNumber, parseRange, parseSecondRange } from "./addresses.js";
export { checkMachine, type MachineCheck } from "./machine-checks.js";
export { imageSocket, openStoppedImages } from "./node-images.js";
export { hasAbandonedPods, removeNodes, runtimeDirectory, userNamespaceArguments } from "./remove-nodes.js";
export { ContainerRuntime, type ContainerRuntimeOptions } from "./runtime.js";
export { moveVolumes, removeVolumes, syncVolumeFolders } from "./unpacked-volumes.js";
export { archiveVolumes, readVolumeIndex, unpackVolumes, VolumesUnreadable } from "./volume-archive.js";
