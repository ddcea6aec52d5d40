// Tier quick: it is cheap for its folder.
import { expect, test } from "vitest";
import type { Attempt, Call, Change, Get, History, List, Outcome, Proposal, Review, State, Verb, Watch, WatchEvent } from "./history.ts";
import { judge } from "./judge.ts";

const NEVER = Number.POSITIVE_INFINITY;
const state = (revision: number, mark: string, more: Partial<State> = {}): State => ({
  ...{ name: "a", uid: "u1", revision, mark, statusMark: "", color: "red", node: "n", isTerminating: false },
  ...more,
});
const put = (to: State, notBeforeMs = 0): Change => ({ kind: "pods", name: to.name, revision: to.revision, state: to, notBeforeMs });
const removal = (revision: number, name = "a"): Change => ({ kind: "pods", name, revision, state: undefined, notBeforeMs: 0 });

const stored = (...objects: State[]): Outcome => ({ kind: "stored", objects });
const UNKNOWN: Outcome = { kind: "unknown", why: "500" };
const AGAIN: Outcome = { kind: "notStored", why: "503 with Retry-After", isRepeatable: true };
const DENIED: Outcome = { kind: "notStored", why: "400", isRepeatable: false };
/** Unless told otherwise, each attempt is sent at 10 ms and ends at 20. */
const call = (mark: string, verb: Verb, outcomes: readonly Outcome[], times: Partial<Attempt> = {}): Call => ({
  ...{ mark, verb, kind: "pods" },
  attempts: outcomes.map((outcome, i) => ({ mark: `${mark}.${i}`, sentMs: 10, endedMs: 20, outcome, ...times })),
});
const review = (mark: string, base: number, more: Partial<Review> = {}): Review => ({
  ...{ mark, base, phase: "validating", isDeletion: false, kind: "pods", name: "a", beganMs: 11, answeredMs: 12 },
  ...more,
});
const deletion = (mark: string, base: number, more: Partial<Review> = {}): Review => review(mark, base, { isDeletion: true, ...more });
const list = (revision: number, items: readonly State[], more: Partial<List> = {}): List => ({
  ...{ kind: "pods", selector: {}, allowed: { min: 0, max: NEVER }, revision, items },
  ...more,
});
const watch = (after: number, events: WatchEvent[], selector = {}): Watch => ({ kind: "pods", selector, after, events });
const event = (type: "ADDED" | "MODIFIED" | "DELETED", shown: State): WatchEvent => ({ type, revision: shown.revision, state: shown });
const bookmark = (revision: number): WatchEvent => ({ type: "BOOKMARK", revision });

const get = (min: number, shown: State | undefined): Get => ({ kind: "pods", name: "a", min, state: shown, answeredMs: 50 });
const proposal = (base: number, to: State | undefined, atMs: number): Proposal => ({
  kind: "pods",
  name: to?.name ?? "a",
  base,
  state: to,
  atMs,
});
const fromState = (after: number, events: WatchEvent[]): Watch => ({ ...watch(after, events), hasInitialEvents: true });

/** Each history begins with this object. */
const FIRST = state(1, "setup");
const [X, BLUE] = [state(2, "x.0"), state(2, "x.0", { color: "blue" })];
const TURNS_BLUE = { calls: [call("x", "update", [stored(BLUE)])], changes: [put(BLUE)] };
/** Another call replaces the object long after x has ended. */
const LATER = call("y", "update", [UNKNOWN], { sentMs: 50, endedMs: 60 });
const Y = state(2, "y.0");

const CASES: readonly (Partial<History> & { readonly name: string; readonly breaks: readonly string[] })[] = [
  { name: "an acknowledged write", breaks: [], calls: [call("x", "update", [stored(X)])], changes: [put(X)] },
  { name: "an unknown write that is stored", breaks: [], calls: [call("x", "update", [UNKNOWN])], changes: [put(X)] },
  { name: "an unknown write that is not", breaks: [], calls: [call("x", "update", [UNKNOWN])] },
  { name: "an acknowledged write that is missing", breaks: ["lost"], calls: [call("x", "update", [stored(X)])] },
  { name: "an acknowledged delete that is missing", breaks: ["lost"], calls: [call("x", "delete", [stored(FIRST)])] },
  { name: "a refused write that is stored", breaks: ["refused"], calls: [call("x", "update", [DENIED])], changes: [put(X)] },
  {
    name: "a refused status that is stored",
    breaks: ["refused"],
    calls: [call("x", "status", [AGAIN])],
    changes: [put(state(2, "setup", { statusMark: "x.0" }))],
  },
  {
    name: "two objects of one repeated create",
    breaks: ["twice", "refused"],
    calls: [call("x", "generate", [AGAIN, UNKNOWN])],
    changes: [put(state(2, "x.0", { name: "b" })), put(state(3, "x.1", { name: "c" }))],
  },
  {
    name: "a patch that the server applies twice",
    breaks: ["twice"],
    calls: [call("x", "JSON patch", [UNKNOWN])],
    changes: [put(X), put(state(3, "x.0"))],
  },
  { name: "a put of no call", breaks: ["unexplained"], changes: [put(X)] },
  { name: "a deletion of no call", breaks: ["unexplained"], changes: [removal(2)] },
  {
    name: "a pod's deletion in two changes",
    breaks: [],
    calls: [call("x", "delete", [stored(FIRST)])],
    reviews: [deletion("x.0", 1)],
    changes: [put(state(2, "setup", { isTerminating: true })), removal(3)],
  },
  {
    name: "a deletion that a refused and an unknown call competed for",
    breaks: [],
    calls: [call("x", "delete", [DENIED]), call("y", "delete", [UNKNOWN])],
    reviews: [deletion("x.0", 1), deletion("y.0", 1)],
    changes: [removal(2)],
  },
  ...[DENIED, AGAIN].map((outcome) => ({
    name: `a partial deletecollection that ends with ${outcome === AGAIN ? "Retry-After" : "400"}`,
    breaks: outcome === AGAIN ? ["refused"] : [],
    calls: [call("x", "deletecollection", [outcome])],
    reviews: [deletion("x.0", 1)],
    changes: [removal(2)],
  })),
  { name: "a transaction that lands after its request's end", breaks: [], calls: [call("x", "update", [UNKNOWN])], changes: [put(X, 99)] },
  ...[20, NEVER].map((endedMs) => ({
    name: `a patch on top of a later write, ${endedMs === NEVER ? "without" : "with"} proof that its request had ended`,
    breaks: endedMs === NEVER ? [] : ["late"],
    calls: [call("x", "merge patch", [UNKNOWN], { endedMs }), LATER],
    changes: [put(Y), put(state(3, "x.0"))],
  })),
  {
    name: "a patch on top of a write that was sent early and committed late",
    breaks: ["late"],
    calls: [call("x", "merge patch", [UNKNOWN]), call("y", "update", [UNKNOWN])],
    changes: [put(Y, 99), put(state(3, "x.0"))],
  },
  {
    name: "a create whose webhook answered after its request's end",
    breaks: ["late"],
    calls: [call("x", "generate", [UNKNOWN])],
    reviews: [review("x.0", 0, { name: "b", answeredMs: 21 })],
    changes: [put(state(2, "x.0", { name: "b" }))],
  },
  ...[0, 100].map((reviewLagMs) => ({
    name: `a review 50 ms after its request's end, if reviews may lag by ${reviewLagMs} ms`,
    breaks: reviewLagMs === 0 ? ["late"] : [],
    calls: [call("x", "update", [UNKNOWN])],
    reviews: [review("x.0", 1, { beganMs: 70 })],
    reviewLagMs,
  })),
  {
    name: "a review of a later write's object, however reviews may lag",
    breaks: ["late"],
    calls: [call("x", "delete", [UNKNOWN]), LATER],
    reviews: [deletion("x.0", 2, { beganMs: 70 })],
    changes: [put(Y)],
    reviewLagMs: 100,
  },
  ...[20, 21].flatMap((atMs) =>
    [
      { what: "a create", calls: [call("x", "generate", [UNKNOWN])], proposals: [proposal(0, state(0, "x.0", { name: "b" }), atMs)] },
      { what: "a status", calls: [call("x", "status", [UNKNOWN])], proposals: [proposal(1, { ...FIRST, statusMark: "x.0" }, atMs)] },
      {
        what: "a deletion",
        calls: [call("x", "delete", [UNKNOWN])],
        reviews: [deletion("x.0", 1)],
        proposals: [proposal(1, undefined, atMs)],
      },
    ].map(({ what, ...given }) => ({
      name: `${what} that is proposed ${atMs - 20} ms after its request's end`,
      breaks: atMs > 20 ? ["late"] : [],
      ...given,
    })),
  ),
  ...[{ revision: 1, uid: "u1" }, { revision: 7 }, { uid: "u0" }].flatMap((precondition, i) => [
    {
      name: `an update that requires ${JSON.stringify(precondition)}`,
      breaks: i === 0 ? [] : ["precondition"],
      calls: [{ ...call("x", "update", [stored(X)]), precondition }],
      changes: [put(X)],
    },
    {
      name: `a deletion that requires ${JSON.stringify(precondition)}`,
      breaks: i === 0 ? [] : ["precondition"],
      calls: [{ ...call("x", "delete", [stored(FIRST)]), precondition }],
      reviews: [deletion("x.0", 1)],
      changes: [removal(2)],
    },
  ]),
  {
    name: "a patch on top of another version than its webhook saw",
    breaks: ["precondition"],
    calls: [call("x", "merge patch", [UNKNOWN]), call("y", "update", [UNKNOWN])],
    reviews: [review("x.0", 1)],
    changes: [put(Y), put(state(3, "x.0"))],
  },
  { name: "gets of each allowed version", breaks: [], ...TURNS_BLUE, gets: [get(1, FIRST), get(1, BLUE), get(2, BLUE), get(0, undefined)] },
  { name: "a get of a replaced version", breaks: ["get"], ...TURNS_BLUE, gets: [get(2, FIRST)] },
  { name: "a get of a version that was never stored", breaks: ["get"], ...TURNS_BLUE, gets: [get(1, X)] },
  {
    name: "a get that misses an object which is only deleted after the response",
    breaks: ["get"],
    calls: [call("x", "delete", [UNKNOWN])],
    reviews: [deletion("x.0", 1)],
    changes: [{ ...removal(2), notBeforeMs: 99 }],
    gets: [get(1, undefined)],
  },
  {
    name: "initial events, with a change before or after the first bookmark",
    breaks: [],
    ...TURNS_BLUE,
    watches: [
      fromState(1, [event("ADDED", FIRST), event("MODIFIED", BLUE), bookmark(2)]),
      fromState(1, [event("ADDED", FIRST), bookmark(1), event("MODIFIED", BLUE)]),
    ],
  },
  { name: "initial events that lack an object", breaks: ["list"], watches: [fromState(1, [bookmark(1)])] },
  {
    name: "a repeated initial event",
    breaks: ["list"],
    watches: [fromState(1, [event("ADDED", FIRST), event("ADDED", FIRST), bookmark(1)])],
  },
  {
    name: "initial events of an older revision",
    breaks: ["backwards"],
    ...TURNS_BLUE,
    watches: [fromState(2, [event("ADDED", FIRST), bookmark(1)])],
  },
  {
    name: "a missed event after the initial ones",
    breaks: ["watch"],
    ...TURNS_BLUE,
    watches: [fromState(1, [event("ADDED", FIRST), bookmark(1), bookmark(2)])],
  },
  {
    name: "lists of each revision, with and without a selector",
    breaks: [],
    ...TURNS_BLUE,
    lists: [list(2, [BLUE]), list(1, [FIRST]), list(2, [], { selector: { color: "red" } })],
  },
  { name: "a list with an outdated object", breaks: ["list"], ...TURNS_BLUE, lists: [list(2, [FIRST])] },
  { name: "a selected list that lacks an object", breaks: ["list"], lists: [list(1, [], { selector: { node: "n" } })] },
  { name: "an exact list of a later revision", breaks: ["list"], lists: [list(2, [FIRST], { allowed: { min: 1, max: 1 } })] },
  { name: "a list older than a known revision", breaks: ["backwards"], lists: [list(1, [FIRST], { allowed: { min: 2, max: NEVER } })] },
  {
    name: "watches that an object stays in, enters and leaves",
    breaks: [],
    ...TURNS_BLUE,
    watches: [
      watch(1, [event("MODIFIED", BLUE), bookmark(2)]),
      watch(1, [event("ADDED", BLUE)], { color: "blue" }),
      watch(1, [event("DELETED", { ...FIRST, revision: 2 })], { color: "red" }),
    ],
  },
  { name: "a bookmark beyond a missed event", breaks: ["watch"], ...TURNS_BLUE, watches: [watch(1, [bookmark(2)])] },
  { name: "a repeated event", breaks: ["watch"], ...TURNS_BLUE, watches: [watch(1, [event("MODIFIED", BLUE), event("MODIFIED", BLUE)])] },
  { name: "a bookmark before its watch's start", breaks: ["backwards"], ...TURNS_BLUE, watches: [watch(2, [bookmark(1)])] },
];

test.each(CASES.map((row) => [row.name, row.breaks, row] as const))("%s breaks %j", (_, breaks, { changes = [], ...given }) => {
  const history = { calls: [], reviews: [], gets: [], lists: [], watches: [], reviewLagMs: 0, ...given, changes: [put(FIRST), ...changes] };
  expect(judge(history).map(({ rule }) => rule)).toEqual(breaks);
});
