export { hollowVolumeBackend, nodeDiskBackend, type VolumeBackend } from "./backends.ts";
export { isFolderVolume, isHollowClass, resizedStatusPatch } from "./objects.ts";
export { type Provisioner, startProvisioner } from "./provisioner.ts";
export { remoteVolumeFolder } from "./remote.ts";
export { type VolumeFolder, volumeFolder } from "./volume-folder.ts";
