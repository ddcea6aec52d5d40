export { checkVip, type VipAssignment } from "./check.js";
export { VipManager, type VipManagerOptions } from "./vip-manager.js";
