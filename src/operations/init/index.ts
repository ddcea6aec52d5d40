export { type InitEvent, initMachine } from "./init.js";
