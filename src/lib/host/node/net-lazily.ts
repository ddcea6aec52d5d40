import type { Net } from "../index.js";
import type { NetLimits, UnaryCalls } from "./net.js";
import type { AdmitSocket } from "./socket-owner.js";

/** Links over @grpc/grpc-js. It is loaded only when configured, so that other masters start faster. */
export const grpcNet = async (limits: NetLimits, admit?: AdmitSocket, calls?: UnaryCalls): Promise<Net> =>
  (await import("./net.js")).grpcNet(limits, admit, calls);
