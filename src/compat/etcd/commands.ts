/**
 * Maps the subcommands of the `etcd` binary, which `trimast etcd` supports too, to their modules. Each is loaded only
 * when it is used.
 */
export const COMMANDS = { gateway: () => import("./gateway.ts"), "grpc-proxy": () => import("./grpc-proxy.ts") } as const;
