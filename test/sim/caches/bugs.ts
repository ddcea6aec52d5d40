import { utf8Text } from "../../../src/lib/base/index.ts";
import type { WatchEvent } from "../../../src/store/etcd/api/index.ts";
import { type BugHooks, delegate } from "../bug-hooks.ts";

export const CACHES_BUGS = {
  eventDeletionLost: {
    says: "a master's cache misses the deletions of Events",
    seed: 1,
    scenario: "caches",
    caughtAs: /^cache: \S+ has a surplus of \d+ of \/api\/v1\/events /m,
    store: (etcd) =>
      delegate(etcd, {
        watch: (context, sink) =>
          etcd.watch(context, {
            deliver: (response) => {
              const isLost = ({ type, kv }: WatchEvent) => type === "delete" && utf8Text(kv.key).startsWith("/registry/events/");
              const events = response.events.filter((event) => !isLost(event));
              if (events.length > 0 || response.events.length === 0) sink.deliver({ ...response, events });
            },
            closed: (error) => sink.closed(error),
          }),
      }),
  },
} as const satisfies Record<string, BugHooks>;
