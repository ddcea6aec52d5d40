export { isDiskFull, waitForDiskSpace } from "./disk-room.ts";
export { buildNodeArguments, joinKubeconfigPath, nodeRoot, superviseNode } from "./node-child.ts";
export { claimService, readServiceProcesses, stopService, throwIfServiceInOtherContainer } from "./processes.ts";
export { hasSystemd, installUnit, removeUnit, SYSTEMD_UNIT_NAME, UNIT_PATH, type UnitOptions, unitOwnership } from "./systemd.ts";
export { unitWarnings } from "./unit-warnings.ts";
