export { adminOf, apiUrlOf, readAdmin } from "./admin.js";
