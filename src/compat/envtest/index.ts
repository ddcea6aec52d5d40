export { writeLaunchers } from "./launchers.js";
