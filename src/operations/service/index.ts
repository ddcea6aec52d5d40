export { isDiskFull, waitForDiskSpace } from "./disk-room.js";
export { joinKubeconfigPath, nodeArguments, nodeRoot, superviseNode } from "./node-child.js";
export { recordProcess, serviceProcesses, stopService } from "./processes.js";
export { hasSystemd, installUnit, removeUnit, UNIT, UNIT_PATH, type UnitFacts, unitOf } from "./systemd.js";
export { unitWarnings } from "./unit-warnings.js";
