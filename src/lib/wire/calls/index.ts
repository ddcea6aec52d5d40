export { answerCalls } from "./answers.ts";
export { SocketCalls } from "./socket-calls.ts";
export { STATUS, statusName } from "./status.ts";
export type { ServedCall, ServiceError } from "./types.ts";
