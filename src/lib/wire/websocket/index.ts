export {
  binaryMessage,
  closeFrame,
  pingFrame,
  pongFrame,
  textMessage,
  type WebSocketEvent,
  WebSocketReader,
} from "./codec.js";
