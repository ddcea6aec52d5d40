import type { ApiRequest } from "../../../control-plane/apiserver/index.ts";
import { type Bytes, parseJson, utf8Text } from "../../../lib/base/index.ts";
import type { StreamHandlers } from "../../../lib/http/types.ts";
import type { FeedParts } from "./feeds.ts";

/** Something that goes on until it is stopped. */
export interface Reading {
  /** The page reads again. */
  drained(): void;
  stop(): void;
}
interface Taker {
  /** False if nothing more should come for now. */
  piece(bytes: Bytes): boolean;
  /** Called once, not after `stop`. */
  end(code: number, message: string): void;
}

/** The body of an answer of the API, piece by piece, no faster than it is taken. */
export function readPath({ ask }: Pick<FeedParts, "ask">, request: ApiRequest, { piece, end }: Taker): Reading {
  let isOver = false;
  let handlers: StreamHandlers | undefined;
  const finish = (code: number, message = ""): void => {
    if (!isOver) end(code, message);
    isOver = true;
  };
  ask(request).then(
    (response) => {
      if (isOver) return response.kind === "stream" ? response.start(DEAF).closed() : undefined;
      if (response.kind === "bytes") {
        if (response.code >= 400) return finish(response.code, messageOf(response.body));
        for (const bytes of response.body) piece(bytes);
        return finish(response.code);
      }
      handlers = response.start({ write: (bytes) => isOver || piece(bytes), end: () => finish(response.code), queuedBytes: 0 });
    },
    (error: Error) => finish(500, error.message),
  );
  return {
    drained: () => handlers?.drained(),
    stop: () => {
      if (!isOver) handlers?.closed();
      isOver = true;
    },
  };
}
const DEAF = { write: () => true, end: () => {}, queuedBytes: 0 };

/** The API refuses with a Status. */
function messageOf(body: readonly Bytes[]): string {
  const text = body.map(utf8Text).join("");
  try {
    return (parseJson(text) as { readonly message?: string }).message ?? text;
  } catch {
    return text;
  }
}
