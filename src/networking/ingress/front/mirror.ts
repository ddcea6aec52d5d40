import { PassThrough } from "node:stream";
import type { Clock } from "../../../lib/host/index.ts";
import type { Backends } from "./backends.ts";
import { copy } from "./copy.ts";
import { sourceOf } from "./flow.ts";
import { MIRROR_BYTES_MAX } from "./limits.ts";
import type { Answer, Backend, Outgoing, Received } from "./messages.ts";

/** Sends a copy of a request, whose body begins to flow in this turn. What becomes of it changes nothing for the client. */
export function mirror(
  { clock, backends }: { readonly clock: Clock; readonly backends: Backends },
  { to, outgoing, request }: { readonly to: Backend; readonly outgoing: Outgoing; readonly request: Received },
): void {
  const waiting = new PassThrough({ highWaterMark: MIRROR_BYTES_MAX });
  const drop = (): void => void waiting.destroy();
  const { body } = request;
  body?.on("data", (part) => {
    if (!waiting.destroyed && !waiting.write(part)) drop();
  });
  body?.on("end", () => (request.trailers() === undefined ? drop() : waiting.end()));
  body?.on("close", () => {
    if (!waiting.writableEnded) drop();
  });
  const unread = ({ body: source }: Answer): void => source.flow({ part: () => {}, ended: () => {} });
  const begin = async (): Promise<void> => {
    const sent = await backends.send(to, outgoing, { answered: unread, failed: drop });
    if (body === undefined) return sent.end({});
    if (waiting.destroyed) return sent.abort();
    waiting.on("close", () => {
      if (!waiting.readableEnded) sent.abort();
    });
    copy(clock, sourceOf(waiting), sent.body, { ended: () => sent.end({}), stalled: drop });
  };
  begin().catch(drop);
}
