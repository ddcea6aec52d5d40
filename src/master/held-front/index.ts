export { checkVip, type VipAssignment } from "./check.ts";
export { VipManager, type VipManagerOptions } from "./vip-manager.ts";
