export { type DeviceParts, NodeDevices, type NodeDevicesOptions } from "./node-devices.ts";
export { PodResourcesServer, removeUsualFolders } from "./pod-resources.ts";
