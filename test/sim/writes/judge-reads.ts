import { type History, KIND_NAMES, type List, type Selector, type State, type Watch } from "./history.js";
import type { Finding, Step } from "./judge.js";

/** Lists and watches equal the history, and no version goes backwards. */
export function judgeReads({ lists, watches }: History, steps: readonly Step[]): readonly Finding[] {
  return KIND_NAMES.flatMap((kind) => {
    const ofKind = <T extends { readonly kind: string }>(all: readonly T[]): T[] => all.filter((each) => each.kind === kind);
    const own = ofKind(steps);
    return [...judgeLists(ofKind(lists), own), ...ofKind(watches).flatMap((watch) => [...judgeWatch(watch, own)])];
  });
}

const selects = ({ name, color, node }: Selector, state: State | undefined): state is State =>
  state !== undefined &&
  (name ?? state.name) === state.name &&
  (color ?? state.color) === state.color &&
  (node ?? state.node) === state.node;
const stateText = ({ name, revision, uid, mark, statusMark, color, node, isTerminating }: State): string =>
  `${name}@${revision} (${uid} ${mark}/${statusMark} ${color} ${node}${isTerminating ? " terminating" : ""})`;

function difference(shown: readonly string[], expected: readonly string[]): string | undefined {
  for (let i = 0; i < Math.max(shown.length, expected.length); i++)
    if (shown[i] !== expected[i]) return `shows ${shown[i] ?? "nothing"} where the history has ${expected[i] ?? "nothing"}`;
  return undefined;
}

function* judgeLists(lists: readonly List[], steps: readonly Step[]): Iterable<Finding> {
  const states = new Map<string, State>();
  let next = 0;
  for (const { kind, selector, allowed, revision, items } of lists.toSorted((a, b) => a.revision - b.revision)) {
    for (let step = steps[next]; step !== undefined && step.revision <= revision; step = steps[++next]) {
      if (step.state === undefined) states.delete(step.name);
      else states.set(step.name, step.state);
    }
    const what = `a list of ${kind} ${JSON.stringify(selector)} at ${revision}`;
    if (revision < allowed.min) yield { rule: "backwards", text: `${what} is older than ${allowed.min}` };
    if (revision > allowed.max) yield { rule: "list", text: `${what} is newer than ${allowed.max}` };
    const expected = [...states.values()].filter((state) => selects(selector, state)).sort((a, b) => (a.name < b.name ? -1 : 1));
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
