export { type DriverOptions, type News, type Outcome, RotationRefused, rotateKeys, type Wait } from "./driver.js";
