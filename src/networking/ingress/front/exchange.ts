import type { Clock } from "../../../lib/host/index.ts";
import { writeFields } from "../http1/index.ts";
import { changeHeaders } from "../routes/index.ts";
import type { Backends } from "./backends.ts";
import { copy } from "./copy.ts";
import { sourceOf } from "./flow.ts";
import { asObject, HeaderLines, withoutClaims } from "./headers.ts";
import { STALLED_MS } from "./limits.ts";
import type { Answer, Directions, Outgoing, Received, Reply, Sent } from "./messages.ts";
import { mirror } from "./mirror.ts";

type Forward = Extract<Directions, { kind: "forward" }>;

export interface Exchanges {
  readonly clock: Clock;
  readonly backends: Backends;
  direct(request: Received): Directions;
}
export const [BAD_REQUEST, BAD_GATEWAY, UNAVAILABLE, TIMEOUT] = [400, 502, 503, 504];

/** Hands a request on to its backend, and the answer back, both as they come. */
export async function exchange({ clock, backends, direct }: Exchanges, request: Received, reply: Reply): Promise<void> {
  const directions = direct(request);
  if (directions.kind !== "forward") return answerAtOnce(reply, directions);
  const forwarded = outgoing(request, directions);
  let sent: Sent | undefined;
  const giveUp = (status: number, text: string, code?: number): void => {
    sent?.abort();
    if (reply.isOver) return;
    if (reply.isStarted) reply.abort(code);
    else refuse(reply, status, text);
  };
  const failed = ({ message }: Error, code?: number): void => giveUp(BAD_GATEWAY, `the service does not answer: ${message}\n`, code);
  const { timeoutMs, mirrors } = directions;
  if (timeoutMs !== undefined) {
    const timer = clock.after(timeoutMs, () => giveUp(TIMEOUT, `the service took longer than ${timeoutMs} ms\n`));
    reply.onClose(() => timer.cancel());
  }
  const answered = (answer: Answer): void => {
    try {
      const { response } = directions;
      sendBack(clock, response.length === 0 ? answer : { ...answer, headers: changeHeaders(asObject(answer.headers), response) }, reply);
    } catch (error) {
      failed(error as Error);
    }
  };
  try {
    const sending = backends.send(directions.to, forwarded, { answered, failed });
    sent = sending instanceof Promise ? await sending : sending;
  } catch (error) {
    return failed(error as Error);
  }
  const { body } = request;
  const receiver = sent;
  if (reply.isOver) return receiver.abort();
  reply.onClose(() => receiver.abort());
  for (const to of mirrors) mirror({ clock, backends }, { to, outgoing: forwarded, request });
  if (body === undefined) return receiver.end({});
  const ended = (): void => {
    const trailers = request.trailers();
    if (trailers === undefined) receiver.abort();
    else receiver.end(trailers);
  };
  copy(clock, sourceOf(body), receiver.body, { ended, stalled: () => failed(new Error("it reads nothing")) });
}

function sendBack(clock: Clock, answer: Answer, reply: Reply): void {
  if (reply.isOver) return;
  const to = reply.start(answer);
  const ended = (): void => {
    const trailers = answer.trailers();
    if (trailers === undefined) return reply.abort();
    reply.end(trailers);
    if (reply.isClosed) return;
    // The client may still not read the rest of it.
    const timer = clock.after(STALLED_MS, () => reply.abort());
    reply.onClose(() => timer.cancel());
  };
  copy(clock, answer.body, to, { ended, stalled: () => reply.abort() });
}

export function answerAtOnce(reply: Reply, directions: Exclude<Directions, Forward>): void {
  if (directions.kind === "refuse") return refuse(reply, directions.status, directions.text);
  if (reply.isOver) return;
  const { status, location } = directions;
  reply.start({ status, headers: { location, "content-length": "0" }, isWhole: true });
  reply.end({});
}
export function refuse(reply: Reply, status: number, text: string): void {
  if (reply.isOver) return;
  const headers = { "content-type": "text/plain", "content-length": `${Buffer.byteLength(text)}` };
  const body = reply.start({ status, headers, isWhole: false });
  // There is none for HEAD.
  if (!body.isOver) body.write(Buffer.from(text));
  reply.end({});
}

const portOf = (authority: string, isSecure: boolean): string => /:(\d+)$/.exec(authority)?.[1] ?? (isSecure ? "443" : "80");
/** What the client claims about itself is not passed on; what this server knows is. */
export function outgoing(received: Received, { authority, path, request }: Forward): Outgoing {
  const { method, target, lines, isSecure, address, body } = received;
  const scheme = isSecure ? "https" : "http";
  const from = {
    "x-real-ip": address,
    "x-forwarded-for": address,
    "x-forwarded-host": target.authority,
    "x-forwarded-port": portOf(target.authority, isSecure),
    "x-forwarded-proto": scheme,
    "x-forwarded-scheme": scheme,
    "x-scheme": scheme,
  };
  const headers =
    lines === undefined || request.length > 0
      ? changeHeaders({ ...withoutClaims(received.headers), ...from }, request)
      : new HeaderLines(lines.text + writeFields(from), lines.lengthBytes);
  return { method, authority, path: path + target.query, headers, hasBody: body !== undefined };
}
