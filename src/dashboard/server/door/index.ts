export { type Access, Door, type DoorParts, type EndedSessions, type Pass } from "./door.ts";
