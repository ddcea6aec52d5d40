export { serveRuntime } from "./serve.ts";
