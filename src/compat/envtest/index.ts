export { writeLaunchers } from "./launchers.ts";
