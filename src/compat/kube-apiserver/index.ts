export { serveKubeApiserver } from "./serve.ts";
