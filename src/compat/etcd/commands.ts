/** The subcommands of etcd's program. Each is loaded only when it is used. */
export const COMMANDS = { gateway: () => import("./gateway.js"), "grpc-proxy": () => import("./grpc-proxy.js") } as const;
