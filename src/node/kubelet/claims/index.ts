export { hollowVolumeBackend, nodeDiskBackend, type VolumeBackend } from "./backends.js";
export { isFolderVolume, isHollowClass, resizedStatusPatch } from "./objects.js";
export { type Provisioner, startProvisioner } from "./provisioner.js";
export { remoteVolumeFolder } from "./remote.js";
export { type VolumeFolder, volumeFolder } from "./volume-folder.js";
