export { isFolderVolume, isHollowClass, resizedStatusPatch } from "./objects.js";
export { hollowNodeBackend, nodeDiskBackend, type VolumeBackend } from "./places.js";
export { type Provisioner, startProvisioner } from "./provisioner.js";
export { remoteVolumeFolder } from "./remote.js";
export { type VolumeFolder, volumeFolder } from "./volume-folder.js";
