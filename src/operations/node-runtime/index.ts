export { serveRuntime } from "./serve.js";
