import { acceptsGzip, gzipStream } from "../../../lib/http/index.ts";
import type { Handle } from "./types.ts";

/** Compresses the watches that begin with a whole list, as Kubernetes does. A WebSocket is no longer such a stream when it gets here. */
export const withWatchCompression =
  (handle: Handle): Handle =>
  (request) =>
    !request.url.includes("sendInitialEvents") || !acceptsGzip(request.header("accept-encoding"))
      ? handle(request)
      : handle(request).then((response) =>
          response.kind === "stream" && response.code === 200 && response.isWatchList ? gzipStream(response) : response,
        );
