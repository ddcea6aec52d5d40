export { type Rejection, refusePod, refuseProfiles } from "./admit.js";
export { type Allocation, allocationIn, type Neighbours, resizeText, reviewResize, WHOLE_POD, withAllocation } from "./resize.js";
