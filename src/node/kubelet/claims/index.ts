export { grownStatus, isFolderVolume, isHollowClass } from "./objects.js";
export { hollowPlaces, nodePlaces, type VolumeBackend } from "./places.js";
export { type Provisioner, startProvisioner } from "./provisioner.js";
export { remoteFolder } from "./remote.js";
export { type VolumeFolder, volumeFolder } from "./volume-folder.js";
