export { RemoteCri } from "./client.ts";
