export { FaultInterceptor } from "./interceptor.js";
export { resolveResourceName, storedResources } from "./subjects.js";
