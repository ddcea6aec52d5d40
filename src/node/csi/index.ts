export { type DriverVolume, inlineVolume, volumeOfClaim } from "./objects.ts";
export { DriverVolumes, type DriverVolumesOptions, NoRoomError, type PublishedVolume } from "./volumes.ts";
