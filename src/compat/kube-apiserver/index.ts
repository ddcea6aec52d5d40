export { serveKubeApiserver } from "./serve.js";
