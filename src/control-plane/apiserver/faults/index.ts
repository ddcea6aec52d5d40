export { FaultInterceptor } from "./interceptor.js";
export { mapKeyPrefixesToResources, resolveResourceName } from "./subjects.js";
