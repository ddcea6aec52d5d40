export { serveMachine } from "./serve.js";
