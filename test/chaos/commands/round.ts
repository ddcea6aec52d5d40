import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../kit/until.ts";
import { Clients } from "./clients.ts";
import { findDescriptor, findListeningSocket, isBlocking, listDescriptors, residentMiB } from "./process-table.ts";
import { type Interruption, isForeground, type Session } from "./session.ts";
import type { Step } from "./steps.ts";

const ALL_NAMES = ["m1", "m2", "m3", "m4", "m5"];
const FIXES_MAX = 12;
const BLOCKING_POLL_MS = 20;
/** Beside a fault or another command, a start may wait a minute for a leader. The user gives up sooner. */
const IMPATIENCE: Interruption = { signal: "SIGINT", afterMs: 8_000 };
/** Connections of clients and the store's files come and go, and heaps fill up until they are collected. */
const GROWTH_MAX = { descriptors: 25, mebibytes: 40, mebibytesOfMaster: 200 };
const RESIZE_PATIENCE: Interruption = { signal: "SIGINT", afterMs: 30_000 };
const INTERNAL_ERROR = "TE0003";

interface Status {
  readonly verdict: string;
  readonly members: readonly { readonly name: string; readonly pid: number | null; readonly state: string }[];
  readonly problems: readonly { readonly what: string; readonly fix: string }[];
}
interface Usage {
  readonly descriptors: number;
  readonly mebibytes: number;
}

/** The life of one cluster. It plays steps, and throws if the cluster or a command then disagrees with the process table or the clients. */
export class Round {
  /** These findings do not keep the round from going on. */
  readonly findings = new Set<string>();
  readonly usage = new Map<string, { readonly first: Usage; readonly last: Usage }>();
  readonly clients: Clients;
  readonly #session: Session;
  /** The links that may be cut, such as "m1 m2". */
  readonly #cuts = new Set<string>();
  /** Only after a fault of the supervisor may a master lack the shared socket, and `status` must then say so. */
  #wasSupervisorHit = false;

  constructor(session: Session) {
    this.#session = session;
    this.clients = new Clients(session.dataDir);
  }

  async play(step: Step): Promise<void> {
    const watch = this.#watchBlockingMode();
    try {
      if (step.kind === "repair") return await this.#repair();
      if (step.kind === "commands") await this.#type(step.commands, step.interruption);
      else if (step.kind === "killDuring") await this.#killDuring(step);
      else {
        this.#session.signal(step.name, step.signal);
        this.#wasSupervisorHit ||= step.name === "supervisor" || step.name === "up";
      }
      await this.#check();
    } finally {
      clearInterval(watch);
    }
  }

  get #running() {
    return this.#session.processes.filter(({ isMaster, isPaused }) => isMaster && !isPaused);
  }
  get #withoutSocket(): readonly string[] {
    const socket = findListeningSocket(this.clients.apiUrl);
    return this.#running.filter(({ pid }) => findDescriptor(pid, socket) === undefined).map(({ name }) => name);
  }
  get #hasNodes(): boolean {
    return this.#session.processes.some(({ name }) => name === "nodes-1");
  }
  /** Returns a majority of running masters that certainly reach each other. */
  get #connectedMajority(): readonly string[] | undefined {
    const groups: (readonly string[])[] = [[]];
    for (const { name } of this.#running) {
      const reaches = (other: string): boolean => !this.#cuts.has(`${name} ${other}`) && !this.#cuts.has(`${other} ${name}`);
      groups.push(...groups.filter((group) => group.every(reaches)).map((group) => [...group, name]));
    }
    return groups.find((group) => group.length > this.#session.names.length / 2);
  }

  async #killDuring({ command, victim, afterMs }: Extract<Step, { kind: "killDuring" }>): Promise<void> {
    const killsCommand = victim === "command" || victim === "all";
    this.#session.history.push(`# ${afterMs} ms into the next command, SIGKILL hits: ${victim}`);
    const kill = async (): Promise<void> => {
      await sleep(afterMs);
      this.#wasSupervisorHit ||= victim === "supervisor";
      if (victim === "all") this.#session.killAll();
      else if (!killsCommand) this.#session.signal(victim, "SIGKILL");
    };
    await Promise.all([this.#type([command], killsCommand ? { signal: "SIGKILL", afterMs } : RESIZE_PATIENCE), kill()]);
  }

  async #type(commands: readonly string[], interruption?: Interruption): Promise<void> {
    const { names, processes, isResizing } = this.#session;
    const areAllRunning = names.length === this.#running.length;
    const isPaused = processes.some((each) => each.isMaster && each.isPaused);
    const mayWait = (commands.length > 1 || this.#cuts.size > 0) && commands.some((command) => /^(re)?start|^up/.test(command));
    // Ctrl-C would stop the cluster of a foreground `up`.
    const staysInForeground = commands.some(isForeground) && this.#running.length === 0;
    const limit = interruption ?? (mayWait && !staysInForeground ? IMPATIENCE : undefined);
    const outcomes = await this.#session.type(commands, limit);
    for (const { code, output } of outcomes) {
      assert(code !== null || limit !== undefined, `a command hangs:\n${output}`);
      assert(!output.includes(INTERNAL_ERROR) && !output.includes("\n    at "), `a command crashed:\n${output}`);
      this.#wasSupervisorHit ||= code === null;
    }
    for (const [verb, one, other] of commands.map((command) => command.split(" "))) {
      if (verb === "cut") this.#cuts.add(`${one} ${other}`);
      if (verb === "partition") for (const name of ALL_NAMES) this.#cuts.add(`${one} ${name}`);
    }
    const [[command], [outcome]] = [commands, outcomes];
    if (commands.length > 1 || outcome === undefined || outcome.code === null) return;
    if (command === "heal" && outcome.output.includes("no injected faults")) this.#cuts.clear();
    if (command === "down") await this.#checkStopped();
    // During a resize, the master that `start` names may have been removed.
    const isPossible = { down: true, up: true, start: !isResizing, resize: areAllRunning }[command?.split(" ")[0] ?? ""] === true;
    const mustSucceed = isPossible && limit === undefined && !isPaused && this.#cuts.size === 0;
    assert(!mustSucceed || outcome.code === 0, `${command} fails without a fault:\n${outcome.output}`);
  }

  async #checkStopped(): Promise<void> {
    await until("all has stopped", () => {
      const left = [...this.#session.processes.map(({ name }) => name), ...this.clients.urls.filter(findListeningSocket)];
      assert(left.length === 0, `down has left ${left.join(", ")}`);
      return true;
    });
  }

  /** The process table does not show which masters vote now, so the full check follows when the resize has been finished. */
  async #checkUnfinishedResize(): Promise<void> {
    await until("status names the unfinished resize", async () => {
      const { problems } = JSON.parse((await this.#session.run("status -o json")).output) as Status;
      const names = this.#session.processes.map(({ name }) => name);
      assert(new Set(names).size === names.length, `a process runs twice: ${names}`);
      return problems.some(({ fix }) => fix.startsWith("trimast resize"));
    });
  }

  async #check(): Promise<void> {
    if (this.#session.isResizing) return this.#checkUnfinishedResize();
    await until("status and the clients agree", async () => {
      const majority = this.#connectedMajority;
      if (majority !== undefined) await this.#writeToStore(majority.length);
      const isApiDue = majority !== undefined && (!this.#wasSupervisorHit || this.#withoutSocket.length === 0);
      if (isApiDue) await this.clients.writeToApi();
      await this.#checkStatus();
      if (isApiDue) await until("the watches are current", () => this.#checkWatches());
      return true;
    });
    for (const { name, pid } of this.#session.processes) {
      const owners = listDescriptors(pid).flatMap(({ target }) => /\.trimast\/(m\d)\/backend/.exec(target)?.[1] ?? []);
      if (owners.some((owner) => owner !== name)) this.findings.add(`${name} holds files of another master`);
    }
  }

  /** As in etcd, a master that is cut off from the leader takes no writes, even if it reaches all others. */
  async #writeToStore(majority: number): Promise<void> {
    const writes = this.#running.map(({ name }) => this.clients.writeToStore(name));
    if (this.#cuts.size === 0) return void (await Promise.all(writes));
    const served = (await Promise.allSettled(writes)).filter(({ status }) => status === "fulfilled").length;
    assert(served >= majority, `only ${served} masters take writes`);
  }

  #checkWatches(): true {
    // The masters of a killed foreground `up` may have ended since the write.
    assert(this.#connectedMajority === undefined || this.clients.missed.length === 0, `a watch has missed ${this.clients.missed}`);
    return true;
  }

  async #checkStatus(): Promise<void> {
    const { code, output } = await this.#session.run("status -o json");
    const status = JSON.parse(output) as Status;
    const { processes, names } = this.#session;
    const masters = processes.filter(({ isMaster }) => isMaster);
    assert(new Set(processes.map(({ name }) => name)).size === processes.length, `a process runs twice: ${JSON.stringify(processes)}`);
    const actual = masters.map(({ name, pid, isPaused }) => `${name} ${pid} ${isPaused ? "paused" : "running"}`).sort();
    const reported = status.members.filter(({ state }) => state !== "down").map(({ name, pid, state }) => `${name} ${pid} ${state}`);
    assert(`${reported}` === `${actual}`, `status reports [${reported}], but the processes are [${actual}]`);
    if (this.#connectedMajority !== undefined) assert(code === 0, `status reports ${status.verdict} with a connected majority`);
    if (this.#running.length < names.length / 2) assert(code !== 0, "status reports a quorum without a majority");
    const mentions = (...words: readonly string[]) => status.problems.some(({ what }) => words.every((word) => what.includes(word)));
    for (const name of this.#withoutSocket) {
      assert(mentions(name, this.clients.apiUrl), `${name} lacks the shared socket, and status does not say so`);
      assert(this.#wasSupervisorHit, `${name} lacks the shared socket`);
    }
    const isSupervisorPaused = processes.some(({ name, isPaused }) => name === "supervisor" && isPaused);
    assert(mentions("supervisor", "paused") === isSupervisorPaused, "status is wrong about the supervisor");
    if (masters.length > 0) assert(mentions("hollow nodes") !== this.#hasNodes, "status is wrong about the nodes");
    else if (!processes.some(({ isPaused }) => isPaused)) {
      assert(findListeningSocket(this.clients.apiUrl) === undefined, "the shared socket is open without a master");
      assert(!processes.some(({ name }) => name === "supervisor"), "the supervisor runs without a master");
    }
    if (masters.length === 0) this.#cuts.clear();
  }

  async #repair(): Promise<void> {
    if (!this.#session.isResizing) await this.#checkVerdictsOnFaults();
    for (let fixes = 0; ; fixes++) {
      const commands = await until("status prints a fix", () => this.#readFix());
      if (commands.length === 0) break;
      assert(fixes < FIXES_MAX, `the printed fix does not help: ${commands.join(", then ")}`);
      for (const command of commands) await this.#type([command === "up" ? this.#session.up : command]);
    }
    this.#cuts.clear();
    const { code, output } = await this.#session.run("wait --for ready --timeout 60s");
    assert(code === 0, `wait fails on a whole cluster:\n${output}`);
    await until("doctor finds the cluster", async () => {
      assert.match((await this.#session.run("doctor")).output, /[✓+] cluster in/);
      return true;
    });
    assert(this.#running.length === this.#session.names.length && this.#hasNodes, "status reports no problem, but a process is missing");
    this.#wasSupervisorHit &&= !this.#session.processes.some(({ name, isPaused }) => /^(up|supervisor)$/.test(name) && !isPaused);
    await this.#check();
    this.measureUsage();
  }

  async #checkVerdictsOnFaults(): Promise<void> {
    const running = this.#running.length;
    if (running < this.#session.names.length) {
      assert((await this.#session.run("wait --for ready --timeout 100ms")).code !== 0, "wait succeeds without a master");
      assert.doesNotMatch((await this.#session.run("doctor")).output, /[✓+] cluster in/);
    } else if (!this.#hasNodes && !(await this.#session.run("doctor")).output.includes("hollow nodes"))
      this.findings.add("doctor does not name the dead nodes");
  }

  /** Returns the commands of the first fix that has some. Other problems must pass by themselves. */
  async #readFix(): Promise<readonly string[]> {
    const { output } = await this.#session.run("status");
    const fixes = [...output.matchAll(/ {3}(?:fix|start): (.*)/g)].map(([, fix = ""]) => fix);
    const fix = fixes.find((text) => /^trimast (up|start|restart|resize|resume|heal|wait)[\w ,-]*$/.test(text));
    assert(fix !== undefined || fixes.length === 0, `status prints no command that fixes its problems:\n${output}`);
    return fix?.split(", then ").map((command) => command.replace("trimast ", "")) ?? [];
  }

  measureUsage(): void {
    for (const { name, pid, isMaster } of this.#session.processes) {
      const last = { descriptors: listDescriptors(pid).length, mebibytes: residentMiB(pid) };
      const first = this.usage.get(name)?.first ?? last;
      this.usage.set(name, { first, last });
      if (last.descriptors > first.descriptors + GROWTH_MAX.descriptors) this.findings.add(`the descriptors of ${name} grow`);
      const mebibytesMax = first.mebibytes + (isMaster ? GROWTH_MAX.mebibytesOfMaster : GROWTH_MAX.mebibytes);
      if (last.mebibytes > mebibytesMax) this.findings.add(`the memory of ${name} grows`);
    }
  }

  #watchBlockingMode(): NodeJS.Timeout {
    const socket = findListeningSocket(this.clients.apiUrl);
    const holders = this.#running.map(({ pid }) => ({ pid, fd: findDescriptor(pid, socket) }));
    return setInterval(() => {
      if (holders.some(({ pid, fd }) => fd !== undefined && isBlocking(pid, fd, socket)))
        this.findings.add("the shared socket was blocking");
    }, BLOCKING_POLL_MS);
  }
}
