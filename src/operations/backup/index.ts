export { saveVolumes, restoreVolumes } from "./volumes.js";
