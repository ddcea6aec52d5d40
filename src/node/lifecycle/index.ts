export { killNode, restartNode, startNode, stopNode, stopProcesses } from "./node-life.ts";
