export { type DriverOptions, type RotationEvent, type RotationOutcome, rotateKeys, type WaitReason } from "./driver.ts";
