export { type RejoinEvent, type RejoinOptions, rejoinMaster } from "./rejoin.ts";
