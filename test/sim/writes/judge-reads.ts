import { type Get, type History, KIND_NAMES, type List, type Selector, type State, type Watch } from "./history.ts";
import type { Finding, Step } from "./judge.ts";

/** Checks that gets, lists and watches agree with the store's history, and that no resourceVersion goes backwards. */
export function judgeReads({ gets, lists, watches }: History, steps: readonly Step[]): readonly Finding[] {
  return KIND_NAMES.flatMap((kind) => {
    const ofKind = <T extends { readonly kind: string }>(all: readonly T[]): T[] => all.filter((each) => each.kind === kind);
    const own = ofKind(steps);
    const parts = ofKind(watches).map(splitWatch);
    return [
      ...ofKind(gets).flatMap((get) => [...judgeGet(get, own)]),
      ...judgeLists(ofKind(lists), own, "a list"),
      ...judgeLists(
        parts.flatMap(({ initial }) => initial ?? []),
        own,
        "the beginning of a watch",
      ),
      ...parts.flatMap(({ rest }) => (rest === undefined ? [] : [...judgeWatch(rest, own)])),
    ];
  });
}

/**
 * The initial events have no order, and not every watch marks their end. So all events before the first bookmark are judged as the list
 * that a client builds from them. A watch that broke before any bookmark has promised nothing.
 */
function splitWatch(watch: Watch): { readonly initial?: List; readonly rest?: Watch } {
  const { kind, selector, after, hasInitialEvents, events } = watch;
  if (!hasInitialEvents) return { rest: watch };
  let items: readonly State[] = [];
  for (const [i, event] of events.entries()) {
    if (event.type === "BOOKMARK") {
      const { revision } = event;
      const allowed = { min: after, max: Number.POSITIVE_INFINITY };
      const initial = { kind, selector, allowed, revision, items: items.toSorted(byName) };
      return { initial, rest: { kind, selector, after: revision, events: events.slice(i + 1) } };
    }
    const { type, state } = event;
    if (type === "ADDED") items = [...items, state];
    else items = items.flatMap((item) => (item.name !== state.name ? [item] : type === "MODIFIED" ? [state] : []));
  }
  return {};
}
const byName = (a: State, b: State): number => (a.name < b.name ? -1 : 1);

/** The response shows the object as it was at the oldest allowed revision, or after a later change that had happened by then. */
function* judgeGet({ kind, name, min, state, answeredMs }: Get, steps: readonly Step[]): Iterable<Finding> {
  const own = steps.filter((step) => step.name === name && step.notBeforeMs <= answeredMs);
  const oldest = own.findLast(({ revision }) => revision <= min)?.state;
  const allowed = [oldest, ...own.filter(({ revision }) => revision > min).map((step) => step.state)];
  if (allowed.some((each) => stateText(each) === stateText(state))) return;
  yield { rule: "get", text: `a get of ${kind}/${name} shows ${stateText(state)} where revision ${min} has ${stateText(oldest)}` };
}

const selects = ({ name, color, node }: Selector, state: State | undefined): state is State =>
  state !== undefined &&
  (name ?? state.name) === state.name &&
  (color ?? state.color) === state.color &&
  (node ?? state.node) === state.node;
export function stateText(state: State | undefined): string {
  if (state === undefined) return "nothing";
  const { name, revision, uid, mark, statusMark, color, node, isTerminating } = state;
  return `${name}@${revision} (${uid} ${mark}/${statusMark} ${color} ${node}${isTerminating ? " terminating" : ""})`;
}

function difference(shown: readonly string[], expected: readonly string[]): string | undefined {
  for (let i = 0; i < Math.max(shown.length, expected.length); i++)
    if (shown[i] !== expected[i]) return `shows ${shown[i] ?? "nothing"} where the history has ${expected[i] ?? "nothing"}`;
  return undefined;
}

function* judgeLists(lists: readonly List[], steps: readonly Step[], source: string): Iterable<Finding> {
  const states = new Map<string, State>();
  let next = 0;
  for (const { kind, selector, allowed, revision, items } of lists.toSorted((a, b) => a.revision - b.revision)) {
    for (let step = steps[next]; step !== undefined && step.revision <= revision; step = steps[++next]) {
      if (step.state === undefined) states.delete(step.name);
      else states.set(step.name, step.state);
    }
    const what = `${source} of ${kind} ${JSON.stringify(selector)} at ${revision}`;
    if (revision < allowed.min) yield { rule: "backwards", text: `${what} is older than ${allowed.min}` };
    if (revision > allowed.max) yield { rule: "list", text: `${what} is newer than ${allowed.max}` };
    const expected = [...states.values()].filter((state) => selects(selector, state)).sort(byName);
    const wrong = difference(items.map(stateText), expected.map(stateText));
    if (wrong !== undefined) yield { rule: "list", text: `${what} ${wrong}` };
  }
}

/** An event or a bookmark promises that nothing before it was left out. */
function* judgeWatch({ kind, selector, after, events }: Watch, steps: readonly Step[]): Iterable<Finding> {
  const what = `a watch of ${kind} ${JSON.stringify(selector)} after ${after}`;
  let reached = after;
  for (const { type, revision } of events) {
    if (revision < reached) yield { rule: "backwards", text: `${what} goes from ${reached} back to ${type} ${revision}` };
    reached = Math.max(reached, revision);
  }
  const shown = events.flatMap((event) => (event.type === "BOOKMARK" ? [] : [`${event.type} ${stateText(event.state)}`]));
  const expected = steps
    .filter(({ revision }) => revision > after && revision <= reached)
    .flatMap((step) => eventText(selector, step) ?? []);
  const wrong = difference(shown, expected);
  if (wrong !== undefined) yield { rule: "watch", text: `${what} ${wrong}` };
}

/** An object that leaves the selection is shown in its last selected state, with the revision of the change. */
function eventText(selector: Selector, { before, state, revision }: Step): string | undefined {
  if (selects(selector, state)) return `${selects(selector, before) ? "MODIFIED" : "ADDED"} ${stateText(state)}`;
  return selects(selector, before) ? `DELETED ${stateText({ ...before, revision })}` : undefined;
}
