import type { Net } from "../index.js";
import type { NetLimits } from "./net.js";
import type { AdmitSocket } from "./socket-owner.js";

/** Links over @grpc/grpc-js. It is loaded only when configured, so that other masters start faster. */
export const grpcNet = async (limits: NetLimits, admit?: AdmitSocket): Promise<Net> => (await import("./net.js")).grpcNet(limits, admit);
