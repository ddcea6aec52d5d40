export { isDiskFull, waitForDiskSpace } from "./disk-room.js";
export { buildNodeArguments, joinKubeconfigPath, nodeRoot, superviseNode } from "./node-child.js";
export { claimService, readServiceProcesses, stopService, throwIfServiceInOtherContainer } from "./processes.js";
export { hasSystemd, installUnit, removeUnit, SYSTEMD_UNIT_NAME, UNIT_PATH, type UnitOptions, unitOwnership } from "./systemd.js";
export { unitWarnings } from "./unit-warnings.js";
