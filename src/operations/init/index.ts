export { frontOf } from "./init.js";
