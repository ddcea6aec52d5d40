export { type StoredData, type UninstallPlan, uninstallMachine } from "./uninstall.ts";
