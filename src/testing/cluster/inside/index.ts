// What `trimast try` needs of a cluster in memory. The index above is the package's export, and stays without it.
export { type Image, type Started, startIn } from "../cluster.js";
export { atHit } from "../faults.js";
export { followStore } from "../front.js";
export { type Keys, realWorld, type World } from "../world.js";
