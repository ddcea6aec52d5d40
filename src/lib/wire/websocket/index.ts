export {
  binaryMessage,
  closeFrame,
  messageParts,
  pingFrame,
  pongFrame,
  textMessage,
  type WebSocketEvent,
  WebSocketReader,
} from "./codec.ts";
