export { SimDisk, type SimDiskOptions, type SimOperation } from "./disk.ts";
export { SimNet, type SimNetOptions } from "./net.ts";
export { Schedule, SimClock } from "./schedule.ts";
