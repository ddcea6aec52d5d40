import type { GrpcServer, GrpcServerOptions } from "./grpc-server.ts";

/**
 * Creates the gRPC server that is based on @grpc/grpc-js. The import is dynamic, so that the library is loaded only if
 * this implementation is configured.
 */
export const grpcJsServer = async (options: GrpcServerOptions): Promise<GrpcServer> =>
  (await import("./grpc-js-server.ts")).grpcJsServer(options);
