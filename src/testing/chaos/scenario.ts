import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import {
  type BeginRequest,
  type ControlRoutes,
  type ControlServer,
  type EndRequest,
  type ResolvedVictims,
  type ResolveRequest,
  type RunRefusal,
  serveControl,
} from "../../cluster/control/index.ts";
import { chaosSocketPath } from "../../cluster/directory/index.ts";
import { FaultRefused, pause, pollUntil } from "../../cluster/members/index.ts";
import { chooseNamedVictims, type FaultRecord, findProcesses, HOLDER, ServiceCheck, type Stage } from "../../faults/chaos/index.ts";
import { SERVICE_VERBS, toProcessName, VERBS } from "../../faults/table/index.ts";
import type { Application } from "./application.ts";
import type { ClusterMasters } from "./masters.ts";
import { type Harm, isInForce, OwnFault } from "./own-fault.ts";

// Records the faults that the user's command injects with `trimast kill` and its siblings, and carries out those that aim at services.

const POLL_MS = 250;
const HEARTBEAT_MS = 1_000;
/** A service that is named may still be starting. */
const VICTIM_WAIT_MS = 20_000;
/** A master that does not show a fault this long after the command announced it has never had it. */
const INJECTION_MS_MAX = 5_000;
/** A master ends a timed fault by itself, and the record must end just before that. */
const EXPIRY_MARGIN_MS = 200;
const RECOVERY_MS_MAX = 60_000;
const FAULTS_MAX = 10_000;
/** Only the run knows whom these names stand for. */
const ROLES: readonly string[] = ["used", "unused", HOLDER];

export interface ScenarioOptions {
  readonly stage: Stage;
  readonly masters: ClusterMasters;
  readonly faults: FaultRecord[];
  readonly application: Application | undefined;
  /** The run injects no faults of its own. */
  readonly isAlone: boolean;
  readonly waitForStart: () => Promise<void>;
  readonly onFault: (name: string) => void;
}

const toServiceVerb = ({ verb }: Pick<Harm, "verb">) => SERVICE_VERBS.find((each) => each === verb);
const isOfLink = (verb: Harm["verb"]): boolean => verb === "cut" || verb === "slow";

function refuseBecauseOf({ victim, verb }: Harm): FaultRefused {
  const [name, { participle, endedBy }] = [toProcessName(victim), VERBS[verb]];
  return new FaultRefused(`${name} is ${participle}`, `trimast ${endedBy === "heal" ? endedBy : `${endedBy} ${name}`}`);
}

function toRefusal(error: unknown): RunRefusal {
  if (error instanceof FaultRefused) return { refusal: { text: error.message, fix: error.fix } };
  throw error;
}

export class Scenario {
  readonly #options: ScenarioOptions;
  #harms: readonly Harm[] = [];
  /** This is the latest fault, which may have ended. */
  #fault: OwnFault | undefined;
  /** This has the victims that `used`, `unused` and `holder` last stood for. */
  readonly #lastVictims = new Map<string, ResolvedVictims>();
  #lastStep: Promise<unknown> = Promise.resolve();
  #conclusions: Promise<unknown> = Promise.resolve();

  constructor(options: ScenarioOptions) {
    this.#options = options;
  }

  async listen(dataDir: string): Promise<ControlServer> {
    const socket = chaosSocketPath(dataDir);
    mkdirSync(dirname(socket), { recursive: true });
    void this.#follow();
    const routes: ControlRoutes = {
      "POST /resolve": (body) => this.#resolve(body as ResolveRequest).catch(toRefusal),
      "POST /begin": (body, signal) => this.#beginWhenReady(body as BeginRequest, signal).catch(toRefusal),
      "POST /end": (body) => this.#inTurn(() => this.#endRequested(body as EndRequest)).catch(toRefusal),
    };
    return serveControl(socket, routes, { heartbeatMs: HEARTBEAT_MS });
  }

  /** Ends all faults in the record, and those of services in fact. The caller heals the masters. */
  endAll(): Promise<void> {
    return this.#inTurn(() => this.#end(this.#harms, true));
  }

  /** Resolves when each fault that has ended is judged. */
  get concluded(): Promise<unknown> {
    return this.#conclusions;
  }

  /** Commands may run at the same time, but each changes the record by itself. */
  #inTurn(step: () => Promise<void>): Promise<void> {
    const done = this.#lastStep.then(step);
    this.#lastStep = done.catch(() => {});
    return done;
  }

  async #resolve({ names, isRepair }: ResolveRequest): Promise<ResolvedVictims> {
    const resolved: ResolvedVictims[] = [];
    for (const name of names) {
      const victims = (isRepair ? this.#lastVictims.get(name) : undefined) ?? (await this.#resolveName(name));
      if (!isRepair && ROLES.includes(name)) this.#lastVictims.set(name, victims);
      resolved.push(victims);
    }
    return { masters: resolved.flatMap(({ masters }) => masters), services: [...new Set(resolved.flatMap(({ services }) => services))] };
  }

  async #resolveName(name: string): Promise<ResolvedVictims> {
    const { stage, masters } = this.#options;
    const isKnown = ROLES.includes(name) || findProcesses(stage, name).length > 0;
    if (masters.names.includes(name) || !isKnown) return { masters: [name], services: [] };
    if (name !== "used" && name !== "unused") return { masters: [], services: await this.#resolveService(name) };
    const isUsed = (): boolean => stage.observer.activity.uses(stage.nowMs()).length > 0;
    await stage.waitUntil(isUsed, VICTIM_WAIT_MS);
    if (!isUsed()) throw new FaultRefused("no client of the run uses a master now", "name a master, or leader");
    return { masters: await chooseNamedVictims(name, stage)({ masters }), services: [] };
  }

  async #resolveService(name: string): Promise<readonly string[]> {
    const { stage } = this.#options;
    const list = () => findProcesses(stage, name).map(({ instance }) => instance);
    const isHarmed = (instance: string): boolean => this.#harms.some(({ victim }) => victim === instance);
    const hasStarted = (instance: string): boolean => isHarmed(instance) || stage.observer.lastRequestMsOf(instance) > 0;
    await stage.waitUntil(() => list().length > 0 && list().every(hasStarted), VICTIM_WAIT_MS);
    const names = list().map(toProcessName);
    if (names.length === 0) throw new FaultRefused("no service of the run holds a lock, an election or a Lease", "name a service");
    if (name === HOLDER && names.length > 1) throw new FaultRefused(`there are several holders: ${names.join(", ")}`, "name one of them");
    return names;
  }

  #toHarms({ verb, masters, services, isPartial = false }: BeginRequest): readonly Harm[] {
    const { stage } = this.#options;
    const common = { verb, isPartial, sinceMs: stage.nowMs() };
    const serviceVerb = toServiceVerb({ verb });
    const ofServices = services
      .flatMap((name) => findProcesses(stage, name))
      .flatMap((process) => {
        const conflict = this.#harms.find((harm) => harm.victim === process.instance && isOfLink(harm.verb) === isOfLink(verb));
        if (conflict !== undefined) throw refuseBecauseOf(conflict);
        return serviceVerb === undefined
          ? []
          : { ...common, victim: process.instance, check: new ServiceCheck(stage, process, serviceVerb) };
      });
    return [...masters.map((victim) => ({ ...common, victim })), ...ofServices];
  }

  async #beginWhenReady(request: BeginRequest, signal: AbortSignal): Promise<void> {
    const { application, waitForStart } = this.#options;
    if (application?.isSettingUp) throw new FaultRefused("--setup cannot inject faults", "inject them in the command after --");
    await waitForStart();
    await this.#inTurn(() => this.#begin(request, signal));
  }

  async #begin(request: BeginRequest, signal: AbortSignal): Promise<void> {
    const { stage, masters, faults, application, isAlone, onFault } = this.#options;
    await application?.checked;
    if (stage.isOver()) throw new Error("the run has ended");
    if (faults.length >= FAULTS_MAX) throw new Error(`a run records at most ${FAULTS_MAX} faults`);
    const leader = await masters.leader().catch(() => undefined);
    // A command that was ended while it waited injects nothing.
    signal.throwIfAborted();
    const added = this.#toHarms(request);
    await this.#closeForNextFault();
    this.#harms = [...this.#harms, ...added];
    this.#fault = new OwnFault(stage, this.#harms, { masters: masters.names, leader, isAlone });
    faults.push(this.#fault.record);
    onFault(this.#fault.record.name);
    masters.expectFault(request.verb, request.masters);
    for (const harm of added) {
      const verb = toServiceVerb(harm);
      if (harm.check !== undefined && verb !== undefined) await stage.services.disturb(harm.victim, verb, request.delayMs);
      harm.check?.begin();
    }
    if (request.forMs === undefined) return;
    const marginMs = request.masters.length > 0 ? EXPIRY_MARGIN_MS : 0;
    void stage.waitUntil(() => false, request.forMs - marginMs).then(() => this.#inTurn(() => this.#end(added, true)));
  }

  /** The records of faults do not overlap. What is still in force goes on in the next one. */
  async #closeForNextFault(): Promise<void> {
    const fault = this.#fault;
    if (fault === undefined) return;
    const isOpen = this.#harms.length > 0;
    if (isOpen) await fault.end(true);
    fault.concludeFailover({ isCutShort: true });
    fault.record.healedMs = Math.min(fault.record.healedMs, this.#options.stage.nowMs());
    if (isOpen) this.#conclusions = Promise.all([this.#conclusions, fault.conclude(this.#harms)]);
  }

  async #endRequested({ verbs, victims }: EndRequest): Promise<void> {
    const names = victims && [...victims.masters, ...victims.services];
    const harms = this.#harms.filter(({ verb, victim }) => verbs.includes(verb) && (names?.includes(toProcessName(victim)) ?? true));
    // A service without a fault is no error, because the run may have repaired it before its own next fault.
    const other = this.#harms.find(
      ({ verb, victim }) => victims?.services.includes(toProcessName(victim)) && !isOfLink(verb) && !verbs.includes(verb),
    );
    if (other !== undefined) throw refuseBecauseOf(other);
    await this.#end(harms, true);
  }

  async #end(harms: readonly Harm[], isForeseen: boolean): Promise<void> {
    const ending = harms.filter((harm) => this.#harms.includes(harm));
    const fault = this.#fault;
    if (ending.length === 0 || fault === undefined) return;
    this.#harms = this.#harms.filter((harm) => !ending.includes(harm));
    if (this.#harms.length === 0) await fault.end(isForeseen);
    for (const harm of ending) {
      const verb = toServiceVerb(harm);
      harm.check?.end();
      if (harm.check !== undefined && verb !== undefined) await this.#options.stage.services.restore(harm.victim, verb);
    }
    if (this.#harms.length === 0) this.#conclusions = Promise.all([this.#conclusions, this.#conclude(fault)]);
  }

  async #conclude(fault: OwnFault): Promise<void> {
    const { stage, masters, faults, application } = this.#options;
    const { record } = fault;
    // A fault of the run may have begun earlier, and the judges need the faults to end in their order.
    const isEarlierOpen = (): boolean => faults.slice(0, faults.indexOf(record)).some(({ healedMs }) => !Number.isFinite(healedMs));
    const isSettled = async () => stage.isOver() || Number.isFinite(record.healedMs) || (await masters.areAllServing()) || undefined;
    await stage.waitUntil(() => !isEarlierOpen() || Number.isFinite(record.healedMs), Number.POSITIVE_INFINITY);
    await pollUntil(RECOVERY_MS_MAX, isSettled, POLL_MS);
    record.healedMs = Math.min(record.healedMs, stage.nowMs());
    await fault.conclude([]);
    // A fault that is just beginning has already looked for a running check, so the check takes its turn after that.
    let check: Promise<void> | undefined;
    await this.#inTurn(async () => {
      if (faults.at(-1) === record) check = application?.check();
    });
    await check;
  }

  /** A fault of a master can also end without a command that notifies the run, as through `trimast restart`. */
  async #follow(): Promise<void> {
    const { stage, masters } = this.#options;
    for (; !stage.isOver(); await pause(POLL_MS)) {
      for (const { check } of this.#harms) check?.hasLostLeases();
      const harms = this.#harms.filter(({ check }) => check === undefined);
      const view = harms.length === 0 ? undefined : await masters.observe().catch(() => undefined);
      if (view === undefined) continue;
      for (const harm of harms) if (isInForce(harm, view)) harm.wasSeen = true;
      const gone = harms.filter(
        (harm) => isInForce(harm, view) === false && (harm.wasSeen || stage.nowMs() - harm.sinceMs > INJECTION_MS_MAX),
      );
      if (gone.length > 0) await this.#inTurn(() => this.#end(gone, false));
    }
  }
}
