export { type RemoveEvent, removeMachine } from "./remove.js";
