import type { Net } from "../index.ts";
import type { NetLimits, UnaryCalls } from "./net.ts";
import type { AdmitSocket } from "./socket-owner.ts";

/** Links over @grpc/grpc-js. It is loaded only when configured, so that other masters start faster. */
export const grpcNet = async (limits: NetLimits, admit?: AdmitSocket, calls?: UnaryCalls): Promise<Net> =>
  (await import("./net.ts")).grpcNet(limits, admit, calls);
