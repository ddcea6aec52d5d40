export { FaultInterceptor } from "./interceptor.ts";
export { mapKeyPrefixesToResources, resolveResourceName } from "./subjects.ts";
