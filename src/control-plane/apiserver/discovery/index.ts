export { aggregated, groupList, type RemoteGroup, type RemoteResource, resourceList } from "./documents.ts";
export { Discovery, type RemoteGroups } from "./handler.ts";
