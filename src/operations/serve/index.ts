export { serveMachine } from "./serve.ts";
