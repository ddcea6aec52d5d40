import type { Interruption, Session } from "./session.ts";

export type Step =
  /** The commands run at the same time. */
  | { readonly kind: "commands"; readonly commands: readonly string[]; readonly interruption?: Interruption }
  | { readonly kind: "signal"; readonly name: string; readonly signal: "SIGKILL" | "SIGSTOP" }
  /** The victim is a process's name, "command", or "all" for a power cut. */
  | { readonly kind: "killDuring"; readonly command: string; readonly victim: string; readonly afterMs: number }
  /** The user follows the fixes that `status` prints, until the cluster is whole. */
  | { readonly kind: "repair" };

export const typed = (...commands: readonly string[]): Step => ({ kind: "commands", commands });
export const signalled = (name: string, signal: "SIGKILL" | "SIGSTOP" = "SIGKILL"): Step => ({ kind: "signal", name, signal });
export const REPAIR: Step = { kind: "repair" };

/** Returns a whole number below the limit. */
export type Draw = (limit: number) => number;

const pick = <T>(draw: Draw, choices: readonly T[]): T => choices[draw(choices.length)] as T;
const pickWeighted = <T>(draw: Draw, choices: readonly (readonly [weight: number, choice: T])[]): T =>
  pick(
    draw,
    choices.flatMap(([weight, choice]) => Array.from({ length: weight }, () => choice)),
  );

const drawResize = (draw: Draw, { names }: Session): string =>
  `resize ${pick(
    draw,
    [1, 3, 3, 5, 5].filter((size) => size !== names.length),
  )}`;

/** A resize takes several seconds, so the moment of its fault is drawn from a longer time than that of other commands. */
function drawDisturbedResize(draw: Draw, session: Session): Step {
  const command = drawResize(draw, session);
  const afterMs = Math.round(session.statusMs * (1 + draw(1_000) / 100));
  const victim = pick(draw, ["command", "command", "all", "supervisor", `m${1 + draw(5)}`, session.names.at(-1) ?? ""]);
  return { kind: "killDuring", command, victim, afterMs };
}

/** Any command can be drawn in any state, but one that has an effect is likelier. */
function drawCommand(draw: Draw, session: Session): string {
  const { names, processes, up } = session;
  const masters = processes.filter(({ isMaster }) => isMaster);
  const running = names.filter((name) => masters.some((m) => m.name === name && !m.isPaused));
  const paused = names.filter((name) => masters.some((m) => m.name === name && m.isPaused));
  const down = names.filter((name) => !masters.some((m) => m.name === name));
  const oneOf = (preferred: readonly string[]): string => pick(draw, preferred.length === 0 ? names : preferred);
  const first = oneOf(running);
  const second = oneOf(names.filter((name) => name !== first));
  return pickWeighted(draw, [
    [masters.length === 0 ? 100 : 3, up],
    [1, "up --detach"],
    [3, "down"],
    [4, `kill ${first}`],
    [3, "kill leader"],
    [paused.length > 0 ? 10 : 2, `kill ${running.join(" ") || first}`],
    [1 + 4 * down.length, `start ${oneOf(down)}`],
    [1 + 6 * down.length, "start --all"],
    [3, `restart ${oneOf(names)}`],
    [1, "restart"],
    [1, "restart --rolling"],
    [6, `pause ${first}`],
    [1 + 4 * paused.length, `resume ${oneOf(paused)}`],
    [3, `cut ${first} ${second}`],
    [3, `partition ${first}`],
    [6, "heal"],
    [session.options.favorsResize ? 30 : 4, drawResize(draw, session)],
  ]);
}

export function drawStep(draw: Draw, session: Session): Step {
  const [command, other] = [drawCommand(draw, session), drawCommand(draw, session)];
  const victims = session.processes.map(({ name }) => name).sort();
  const interruption: Interruption = {
    signal: pick(draw, ["SIGINT", "SIGKILL"] as const),
    afterMs: Math.round(session.statusMs * (0.4 + draw(200) / 100)),
  };
  return pickWeighted<Step>(draw, [
    [22, typed(command)],
    [victims.length === 0 ? 30 : 10, typed(command, other)],
    [5, { kind: "commands", commands: [command], interruption }],
    [victims.length === 0 ? 0 : 7, signalled(pick(draw, victims.length === 0 ? [""] : victims))],
    [victims.includes("supervisor") ? 1 : 0, signalled("supervisor", "SIGSTOP")],
    [victims.length === 0 ? 0 : session.options.favorsResize ? 30 : 4, drawDisturbedResize(draw, session)],
    [session.isResizing ? 20 : 3, REPAIR],
  ]);
}
