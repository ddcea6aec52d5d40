export { type RestartEvent, type RestartOptions, restartCluster } from "./restart.ts";
