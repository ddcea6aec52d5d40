export { parseTracing, type TracingConfig } from "./config.ts";
export { Tracer } from "./tracer.ts";
