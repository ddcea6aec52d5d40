export { type Rejection, refusePod, refuseProfiles } from "./admit.ts";
export { type Allocation, allocationIn, type Neighbours, resizeText, reviewResize, WHOLE_POD, withAllocation } from "./resize.ts";
