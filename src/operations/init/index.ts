export { type InitEvent, initMachine } from "./init.ts";
