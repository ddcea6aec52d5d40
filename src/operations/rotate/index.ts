export { type DriverOptions, type Outcome, type RotationEvent, rotateKeys, type Wait } from "./driver.js";
