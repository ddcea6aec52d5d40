export { type CriServer, serveCri } from "./server.ts";
