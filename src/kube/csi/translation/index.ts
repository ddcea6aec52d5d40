export { driverOf, limitedDriverOf, limitedInPod, limitedVolume, MIGRATED_PLUGINS, reachableFrom } from "./places.ts";
export { volumeInPod, volumeOfDriver } from "./translate.ts";
