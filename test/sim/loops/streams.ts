import type { ApiRequest, ApiResponse } from "../../../src/control-plane/apiserver/index.ts";
import type { Random } from "../../../src/lib/base/index.ts";
import type { Clock } from "../../../src/lib/host/index.ts";
import type { Handle } from "../masters.ts";

/** Gets each event of one watch, and decides when it is delivered, if ever. `type` is undefined for bookmarks, errors and the end. */
export type Gate = (deliver: () => void, type?: string) => void;

/** Passes the events of each watch through the gate that `gateOf` returns for it. */
export const gated =
  (handle: Handle, gateOf: (request: ApiRequest) => Gate | undefined): Handle =>
  async (request): Promise<ApiResponse> => {
    const response = await handle(request);
    const gate = response.kind === "stream" ? gateOf(request) : undefined;
    if (response.kind !== "stream" || gate === undefined) return response;
    const pass = (deliver: () => void, type?: string): true => {
      gate(deliver, type);
      return true;
    };
    return {
      ...response,
      start: (sink) =>
        response.start({
          write: (bytes) => pass(() => sink.write(bytes)),
          end: () => pass(() => sink.end()),
          queuedBytes: 0,
          ...(sink.share && { share: (event) => pass(() => sink.share?.(event), event.type) }),
        }),
    };
  };

/** Holds events back until `wait` resolves, and then delivers them in order. */
export function holding(wait: () => Promise<unknown>): Gate {
  const held: (() => void)[] = [];
  return (deliver) => {
    if (held.push(deliver) > 1) return;
    void wait().then(() => {
      for (const each of held.splice(0)) each();
    });
  };
}

/** One delay in so many is long. */
const LONG_EVERY = 8;

/**
 * Delays each request, response and watch event by up to `lagMs`, as a busy master would. Work takes no virtual time, so controllers would
 * otherwise see each change immediately, and their caches would never be out of step.
 */
export function lagging(handle: Handle, clock: Clock, random: Random, lagMs: number): Handle {
  const draw = (): number => (random.below(1_000) / 1_000) * (random.chance(1, LONG_EVERY) ? lagMs : lagMs / LONG_EVERY);
  const delay = (): Promise<void> => new Promise((resolve) => clock.after(draw(), resolve));
  const late = gated(handle, () => holding(delay));
  return async (request) => {
    await delay();
    const response = await late(request);
    if (response.kind !== "stream") await delay();
    return response;
  };
}

export const isOfCollector = ({ identity }: ApiRequest): boolean => identity?.name.endsWith(":generic-garbage-collector") === true;
