export { promoteMember, removeMember, type StoreAccess, type StoreClients, withStoreClients } from "./membership.js";
export { type RemoveEvent, removeMachine } from "./remove.js";
