export { raiseClusterVersion, type UpgradeEvent, type UpgradeOptions, type Versions } from "./finish.ts";
