import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { Round } from "./round.ts";
import { Session, type SessionOptions } from "./session.ts";
import { type Draw, drawStep, REPAIR, type Step, typed } from "./steps.ts";

export const OWN_PROGRAM = resolve("dist/trimast.js");
const COMMANDS_PER_ROUND = 50;

export interface RoundReport {
  /** The commands and signals of the steps. Those of checks and repairs do not count. */
  readonly commands: number;
  readonly summary: string;
  /** What is wrong, followed by the script that led to it. */
  readonly failure: string | undefined;
}

const countCommands = (step: Step): number => (step.kind === "commands" ? step.commands.length : Number(step.kind !== "repair"));

/** Starts a cluster, plays the steps, repairs the cluster and stops it. */
export async function playRound(options: SessionOptions, steps: (session: Session) => Iterable<Step>): Promise<RoundReport> {
  const session = new Session(options);
  const findings: string[] = [];
  let round: Round | undefined;
  let commands = 0;
  process.on("exit", session.killAll);
  try {
    const [start] = await session.type([`${session.up} --masters ${options.masters} --nodes 1 --ports auto`]);
    assert(start?.code === 0, `the cluster does not start:\n${start?.output}`);
    round = new Round(session);
    round.measureUsage();
    for (const step of steps(session)) {
      commands += countCommands(step);
      await round.play(step);
    }
    for (const step of [REPAIR, typed("down")]) await round.play(step);
  } catch (error) {
    findings.push((error as Error).message);
  }
  findings.push(...(round?.findings ?? []));
  round?.clients.close();
  await session.close({ keepsFiles: findings.length > 0 });
  process.off("exit", session.killAll);
  const usage = [...(round?.usage ?? [])].map(
    ([name, { first, last }]) => `${name} ${first.descriptors}>${last.descriptors} ${first.mebibytes}>${last.mebibytes}`,
  );
  return {
    commands,
    summary: `${commands} commands, ${round?.clients.acknowledgedCount ?? 0} writes; descriptors and MiB: ${usage.join(", ")}`,
    failure:
      findings.length === 0 ? undefined : `${findings.join("\n")}\nThe logs are in ${session.dataDir}. To repeat:\n${session.script}`,
  };
}

export function* randomSteps(session: Session, seed: number, commands: number): Iterable<Step> {
  let draws = 0;
  const draw: Draw = (limit) => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32LE() % limit;
  for (let left = commands; left > 0;) {
    const step = drawStep(draw, session);
    left -= countCommands(step);
    yield step;
  }
}

const leaderKills = (count: number): readonly Step[] =>
  Array.from({ length: count }, () => [typed("kill leader"), typed("start --all")]).flat();

export interface CommandsOptions {
  readonly seed: number;
  /** The number of random commands, or of kills in the variant "leader". */
  readonly count: number;
  readonly variant: string | undefined;
  readonly program: string | undefined;
  readonly progress: (line: string) => void;
}

/** Plays rounds with consecutive seeds, each of which also decides the kind of cluster. Returns the number of failed rounds. */
export async function runCommandsChaos({ seed, count, variant, program = OWN_PROGRAM, progress }: CommandsOptions): Promise<number> {
  assert([undefined, "macos", "leader", "resize"].includes(variant), `no variant ${variant}; there are: macos, leader, resize`);
  let failures = 0;
  for (let played = 0, next = seed; played < count; next++) {
    const kind = { masters: next % 4 === 3 ? 5 : 3, isAttached: next % 3 === 2 };
    const { commands, summary, failure } = await playRound(
      { ...kind, program: resolve(program), imitatesMacOs: variant === "macos", favorsResize: variant === "resize" },
      (session) => (variant === "leader" ? leaderKills(count) : randomSteps(session, next, Math.min(COMMANDS_PER_ROUND, count - played))),
    );
    progress(`seed ${next}, ${kind.masters} masters, ${kind.isAttached ? "attached" : "detached"}: ${summary}`);
    if (failure !== undefined) progress(`FAILURE ${++failures}: ${failure}`);
    if (commands === 0) break;
    played += commands;
  }
  return failures;
}
