export { releaseAllLoops, releaseLoops } from "./block.ts";
export { removePodFolder, unmountBelow, unmountParts } from "./mounts.ts";
export { PodObjects } from "./objects.ts";
export { isReadOnly, PodVolumes } from "./volumes.ts";
