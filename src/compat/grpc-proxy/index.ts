export { type ProxyOptions, startProxy } from "./grpc-proxy.ts";
