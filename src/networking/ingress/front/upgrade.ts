import type { ClientRequest, IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import { joinSockets } from "../../../lib/host/node/index.ts";
import { hasBody, headBytes, linesOf, serveAsOrdinary, type Upgrade } from "../../../lib/wire/socket/index.ts";
import { changeHeaders } from "../routes/index.ts";
import { answerAtOnce, BAD_GATEWAY, BAD_REQUEST, type Exchanges, outgoing, refuse } from "./exchange.ts";
import { asObject, endToEnd } from "./headers.ts";
import { Reply1, received1, targetOf } from "./http1.ts";

export const offersHttp2 = ({ headers }: IncomingMessage): boolean => /\bh2c?\b/i.test(headers.upgrade ?? "");

/**
 * True: the client offered HTTP/2, and its request is served as if it had not. A backend that accepted it would get all further requests of the
 * client, for whichever route they are.
 */
export function asOrdinary(server: Server, asked: Upgrade): boolean {
  if (!offersHttp2(asked.request)) return false;
  serveAsOrdinary(server, asked);
  return true;
}

/** WebSockets, and all else that goes on as a connection. */
export function upgrade({ backends, direct }: Exchanges, { request, socket, head }: Upgrade): void {
  socket.on("error", () => {});
  const { reply, response } = Reply1.last(request, socket);
  const read = targetOf(request);
  if (read.kind === "refused") return refuse(reply, BAD_REQUEST, `${read.whyNot}\n`);
  if (hasBody(request)) return refuse(reply, BAD_REQUEST, "a request with a body cannot change the protocol\n");
  const received = received1(request, read.target);
  const directions = direct(received);
  if (directions.kind !== "forward") return answerAtOnce(reply, directions);
  const headers = { connection: "upgrade", upgrade: request.headers.upgrade ?? "" };
  const asked = outgoing(received, directions);
  const failed = ({ message }: Error): void => {
    if (response.headersSent) response.destroy();
    else refuse(reply, BAD_GATEWAY, `the service does not answer: ${message}\n`);
  };
  let sent: ClientRequest;
  try {
    sent = backends.upgrade({ ...directions.to, isHttp2: false }, { ...asked, headers: { ...asObject(asked.headers), ...headers } });
  } catch (error) {
    return failed(error as Error);
  }
  sent.on("response", (answer) => {
    const { statusCode: status = BAD_GATEWAY, statusMessage: message } = answer;
    try {
      reply.start({ status, message, headers: changeHeaders(endToEnd(answer.headers), directions.response), isWhole: false });
    } catch {
      socket.destroy();
      return;
    }
    answer.pipe(response);
    answer.on("error", () => response.destroy());
  });
  sent.on("error", failed);
  response.on("close", () => sent.destroy());
  sent.on("upgrade", (answer, backend: Socket, first) => {
    response.detachSocket(socket);
    socket.write(headBytes(`HTTP/1.1 ${answer.statusCode} ${answer.statusMessage}`, linesOf(answer)));
    socket.write(first);
    backend.write(head);
    backend.allowHalfOpen = true;
    // As in Go's proxy, the other side is closed and not reset, because a reset would discard what it has not read yet.
    joinSockets(socket, backend, (other) => other.destroy());
  });
  sent.end();
}
