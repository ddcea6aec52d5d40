// Bugs that are injected into the apiserver or the store, to show that the checker of the "writes" scenario catches them.
import { type ApiRequest, type ApiResponse, requestWith } from "../../../src/control-plane/apiserver/index.ts";
import { utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { asUnsent, type CallContext, EtcdError, Later } from "../../../src/store/etcd/api/index.ts";
import type { StoreMember } from "../../../src/store/etcd/member/index.ts";
import type { BugHooks } from "../bug-hooks.ts";
import { KIND_NAMES } from "./history.ts";
import { type ApiObject, KINDS } from "./objects.ts";

type Propose = StoreMember["propose"];
function wrapPropose(member: StoreMember, wrap: (propose: Propose) => Propose): void {
  member.propose = wrap(member.propose.bind(member));
}
function changeContexts(member: StoreMember, change: (context: CallContext) => CallContext): void {
  wrapPropose(member, (propose) => (command, context) => propose(command, change(context)));
}

const withRetryAfter = (response: ApiResponse): ApiResponse => ({
  ...response,
  headers: new Map([...response.headers, ["retry-after", "1"]]),
});
const bodyText = (response: ApiResponse): string => (response.kind === "bytes" ? utf8Text(Buffer.concat(response.body)) : "");
const isAboutOne = ({ url }: ApiRequest): boolean => KIND_NAMES.some((kind) => url.startsWith(`${KINDS[kind].path}/`));
const hasInitialEvents = ({ url }: ApiRequest): boolean => url.includes("sendInitialEvents") || !url.includes("resourceVersion=");

interface Event {
  readonly type: string;
  readonly object: ApiObject;
}
/** Passes the events of a watch through `change`, which gets each with its position. */
function changeEvents(response: ApiResponse, change: (event: Event, position: number) => readonly Event[]): ApiResponse {
  if (response.kind !== "stream") return response;
  let [position, rest] = [0, ""];
  const changed = (text: string): string => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    return lines.flatMap((line) => change(JSON.parse(line), position++).map((event) => `${JSON.stringify(event)}\n`)).join("");
  };
  return {
    ...response,
    start: (sink) =>
      response.start({ write: (bytes) => sink.write(utf8(changed(utf8Text(bytes)))), end: () => sink.end(), queuedBytes: 0 }),
  };
}

export const WRITES_BUGS = {
  unknownRepeated: {
    says: "a write of unknown outcome is answered with Retry-After",
    seed: 2,
    scenario: "writes",
    caughtAs: /^(twice|refused): /,
    door: (handle) => async (request) => {
      const response = await handle(request);
      return response.code < 500 ? response : withRetryAfter(response);
    },
  },
  asideInvitesRetry: {
    says: "a master that steps aside sends Retry-After even for a write that is under way",
    seed: 2,
    scenario: "writes",
    caughtAs: /^(twice|refused): /,
    door: (handle) => async (request) => {
      const response = await handle(request);
      return bodyText(response).includes("another master is ready") ? withRetryAfter(response) : response;
    },
  },
  leaderlessIsUnsent: {
    says: "a write that times out without a leader counts as not stored",
    seed: 6,
    scenario: "writes",
    caughtAs: /^(twice|refused): /,
    member: (member) =>
      wrapPropose(member, (propose) => (command, context) => {
        const answer: ReturnType<Propose> = new Later();
        propose(command, context).tell({
          done: (applied) => answer.resolve(applied),
          failed: (error) => answer.reject(error instanceof EtcdError && error.code === "timeoutLeaderFail" ? asUnsent(error) : error),
        });
        return answer;
      }),
  },
  patchComputedAgain: {
    says: "a patch is computed again after an unknown outcome",
    seed: 6,
    scenario: "writes",
    caughtAs: /^twice: /,
    door: (handle) => async (request) => {
      if (request.method !== "PATCH") return handle(request);
      const body = request.body();
      const attempt = (): Promise<ApiResponse> => handle(requestWith(request, { body: () => body }));
      const first = await attempt();
      const second = first.code === 500 ? await attempt() : first;
      return second.code === 200 ? second : first;
    },
  },
  disconnectIgnored: {
    says: "a write goes on after its client has gone",
    seed: 2,
    scenario: "writes",
    caughtAs: /^late: /,
    door: (handle) => (request) => handle(requestWith(request, { signal: new AbortController().signal, isGone: false })),
  },
  endedWriteProposed: {
    says: "the store learns a request's deadline, but not that it has ended earlier",
    seed: 7,
    scenario: "writes",
    caughtAs: /^late: .* was proposed /,
    member: (member) => changeContexts(member, (context) => ({ ...context, caller: undefined })),
  },
  deadlineWithheld: {
    says: "the store does not get the request's deadline",
    seed: 7,
    scenario: "writes",
    caughtAs: /^late: .* was proposed /,
    member: (member) =>
      changeContexts(member, ({ deadlineMonotonicMs = Number.POSITIVE_INFINITY, caller, ...context }) => ({
        ...context,
        caller: {
          get hasEnded() {
            return caller?.hasEnded === true && member.nowMs() < deadlineMonotonicMs;
          },
        },
      })),
  },
  updateUnconditional: {
    says: "an update compares no revision in the store",
    seed: 4,
    scenario: "writes",
    caughtAs: /^(precondition|lost): /m,
    member: (member) =>
      wrapPropose(member, (propose) => (command, context) => {
        if (command.kind !== "txn" || command.success[0]?.kind !== "put") return propose(command, context);
        const [own, ...others] = command.compare;
        if (own?.target.kind !== "mod" || own.target.number === 0) return propose(command, context);
        const exists = { ...own, result: "greater", target: { kind: "mod", number: 0 } } as const;
        return propose({ ...command, compare: [exists, ...others] }, context);
      }),
  },
  staleVersionAccepted: {
    says: "a PUT with an old resourceVersion is accepted",
    seed: 2,
    scenario: "writes",
    caughtAs: /^precondition: update .* though it required /,
    door: (handle) => async (request) => {
      if (request.method !== "PUT") return handle(request);
      const object: ApiObject = JSON.parse(utf8Text(await request.body()));
      const current: ApiObject = JSON.parse(bodyText(await handle(requestWith(request, { method: "GET" }))));
      const metadata = { ...object.metadata, resourceVersion: current.metadata.resourceVersion };
      return handle(requestWith(request, { body: async () => utf8(JSON.stringify({ ...object, metadata })) }));
    },
  },
  bookmarkBackwards: {
    says: "a bookmark goes backwards",
    seed: 2,
    scenario: "writes",
    caughtAs: /^backwards: a watch .* back to BOOKMARK/m,
    door: (handle) => {
      // The bug fires only once per master, because watchers would otherwise never reach the end of the history.
      let hasStruck = false;
      return async (request) => {
        let last: ApiObject | undefined;
        return changeEvents(await handle(request), ({ type, object }) => {
          const resourceVersion = `${Number(last?.metadata.resourceVersion) - 1}`;
          const strikes = !hasStruck && type === "BOOKMARK" && last !== undefined && !hasInitialEvents(request);
          hasStruck ||= strikes;
          last = object;
          return [{ type, object: strikes ? { ...object, metadata: { resourceVersion } } : object }];
        });
      };
    },
  },
  initialObjectMissing: {
    says: "a watch leaves out its first initial object",
    seed: 2,
    scenario: "writes",
    caughtAs: /^list: the beginning of a watch/,
    door: (handle) => async (request) =>
      changeEvents(await handle(request), (event, position) =>
        hasInitialEvents(request) && position === 0 && event.type === "ADDED" ? [] : [event],
      ),
  },
  getFromCache: {
    says: "a GET reads a cache that may be stale",
    seed: 3,
    scenario: "writes",
    caughtAs: /^get: /,
    door: (handle) => (request) =>
      request.method === "GET" && isAboutOne(request) && !request.url.includes("?")
        ? handle(requestWith(request, { url: `${request.url}?resourceVersion=0` }))
        : handle(request),
  },
} as const satisfies Record<string, BugHooks>;
