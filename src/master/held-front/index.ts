export { checkVip, type VipAssignment } from "./check.js";
export { VipManager, type VipManagerOptions } from "./holder.js";
