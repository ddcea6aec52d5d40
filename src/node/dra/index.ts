export { ClaimDevices, type ClaimDevicesOptions } from "./claim-devices.ts";
