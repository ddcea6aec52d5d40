import type { GrpcServer, GrpcServerOptions } from "./grpc-server.js";

/** Over @grpc/grpc-js, which is loaded only if it is configured. */
export const grpcJsServer = async (options: GrpcServerOptions): Promise<GrpcServer> =>
  (await import("./grpc-js-server.js")).grpcJsServer(options);
