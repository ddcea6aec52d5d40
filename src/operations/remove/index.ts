export { promoteMember, removeMember, type StoreAccess, type StoreClients, withStoreClients } from "./membership.ts";
export { type RemoveEvent, removeMachine } from "./remove.ts";
