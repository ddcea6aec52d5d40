import { requestWith } from "../../../src/control-plane/apiserver/index.js";
import type { BugHooks } from "../bug-hooks.js";

export const WRITES_BUGS = {
  unknownRepeated: {
    says: "a write of unknown outcome is answered with Retry-After",
    seed: 12,
    scenario: "writes",
    caughtAs: /^(twice|refused): /,
    door: (handle) => async (request) => {
      const response = await handle(request);
      return response.code < 500 ? response : { ...response, headers: new Map([...response.headers, ["retry-after", "1"]]) };
    },
  },
  disconnectIgnored: {
    says: "a write goes on after its client has gone",
    seed: 1,
    scenario: "writes",
    caughtAs: /^late: /,
    door: (handle) => (request) => handle(requestWith(request, { signal: new AbortController().signal, isGone: false })),
  },
} as const satisfies Record<string, BugHooks>;
