import { hasHealthSockets, serveHealth } from "../../cluster/control/index.ts";
import { type Served, unhealthy } from "./http.ts";

/** In the container image, reports what /health reports to `trimast health`. A master with an API is healthy only once that has started. */
export async function serveContainerHealth(store: Served, apiReady: Promise<void> | undefined): Promise<{ stop(): void } | undefined> {
  if (!hasHealthSockets()) return undefined;
  let isStarting = apiReady !== undefined;
  // The master reports a failed start of its API itself.
  apiReady?.then(
    () => {
      isStarting = false;
    },
    () => {},
  );
  return serveHealth(async () => (isStarting ? "the API is starting" : unhealthy(store, new URLSearchParams())));
}
