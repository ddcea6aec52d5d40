// Plays each network fault of the command line, and then the real fault that it stands for. Users must see the same.
import { assertDefined } from "../../../src/lib/base/index.ts";
import { CLIENTS } from "../sick/clients.ts";
import { measure, PROMISED_MS } from "../sick/run.ts";
import { type Sickness, SLOW_LINK_MS, type Subject } from "../sick/subject.ts";
import { apiUrlOf, Masters, type Roles } from "./masters.ts";
import { bothWays, clientUrlOf, type Direction, MEMBERS, nameOf, type Verdict } from "./network.ts";
import { type LinksOptions, selectCases } from "./options.ts";

/** This outlasts a Lease of 15 s that is no longer renewed. */
const FAULT_MS = { min: 20_000, max: 30_000 };

type Means = "injected" | Verdict | "relay";
interface Kind {
  readonly twins: readonly Means[];
  command(member: string, peer: string): readonly string[];
  directions(member: number, peer: number): readonly Direction[];
}
const KINDS = {
  "cut off": { twins: ["drop", "reject"], command: (member) => ["partition", member], directions: (member) => bothWays(member, MEMBERS) },
  "one link": { twins: ["drop", "reject"], command: (...ends) => ["cut", ...ends], directions: (member, peer) => bothWays(member, [peer]) },
  "one way": { twins: ["drop"], command: (...ends) => ["cut", ...ends, "--one-way"], directions: (...ends) => [ends] },
  "slow link": {
    twins: ["relay"],
    command: (member) => ["slow", member, `${SLOW_LINK_MS}ms`],
    directions: (member) => bothWays(member, MEMBERS),
  },
} satisfies Partial<Record<Sickness, Kind>>;

type Fault = readonly [kind: keyof typeof KINDS, member: keyof Roles, peer: keyof Roles];
const FAULTS: Readonly<Record<string, Fault>> = {
  "partition leader": ["cut off", "leader", "third"],
  "partition holder": ["cut off", "holder", "third"],
  "cut holder third": ["one link", "holder", "third"],
  "cut holder leader": ["one link", "holder", "leader"],
  "one-way holder leader": ["one way", "holder", "leader"],
  "one-way leader holder": ["one way", "leader", "holder"],
  "slow leader": ["slow link", "leader", "third"],
  "slow holder": ["slow link", "holder", "third"],
};

interface Observation {
  /** The leader, the controllers' holder and the report of `status`, with roles in place of names. */
  readonly state: string;
  readonly leaseMoves: number;
  /** The longest gap of any client. It is endless if a client was not served again during the fault. */
  readonly gapMs: number;
}

export async function runTwins(options: LinksOptions): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const path of ["direct", "relayed"] as const) {
    const faults = selectCases(FAULTS, options).filter(([, [kind]]) => (kind === "slow link") === (path === "relayed"));
    if (faults.length === 0) continue;
    const masters = await Masters.start(path);
    for (const [name, fault] of faults) {
      let injected: Observation | undefined;
      for (const means of ["injected", ...KINDS[fault[0]].twins] as const) {
        const seen = await play(masters, fault, means);
        injected ??= seen;
        options.progress(`${name}, ${means}: gap ${Math.round(seen.gapMs)} ms; ${seen.state}`);
        wrong.push(...judge(seen, injected).map((what) => `${name}, ${means}: ${what}`));
      }
    }
    await masters.stop();
  }
  return wrong;
}

function judge(seen: Observation, injected: Observation): readonly string[] {
  return [
    seen.leaseMoves > 1 && `a Lease moved ${seen.leaseMoves} times`,
    seen.state !== injected.state && `"${seen.state}", but the command gave "${injected.state}"`,
    seen.gapMs > PROMISED_MS && `a client waited for ${Math.round(seen.gapMs)} ms`,
  ].filter((what) => what !== false);
}

async function play(masters: Masters, [kind, memberRole, peerRole]: Fault, means: Means): Promise<Observation> {
  const { network, api } = masters;
  const roles = await masters.arrangeRoles();
  const [sick, partner] = [roles[memberRole], roles[peerRole]];
  const { command, directions }: Kind = KINDS[kind];
  const observe = await startObserving(masters, roles);
  let observed: Omit<Observation, "gapMs"> | undefined;
  const subject: Subject = {
    name: means,
    kubeconfig: api.kubeconfig,
    stores: MEMBERS.map(clientUrlOf),
    hasLoops: false,
    apiAt: apiUrlOf,
    can: () => true,
    loopsAt: async () => roles.holder,
    sicken: async () => {
      if (means === "injected") await api.trimast(...command(nameOf(sick), nameOf(partner)));
      else if (means === "relay") network.delay(directions(sick, partner), SLOW_LINK_MS);
      else network.block(directions(sick, partner), means);
    },
    heal: async () => {
      observed = await observe();
      if (means === "injected") await api.trimast("heal");
      else network.heal();
    },
    stop: () => masters.stop(),
  };
  const clients = Object.keys(CLIENTS).filter((name) => CLIENTS[name]?.isPromised);
  const gaps = await measure(
    subject,
    kind,
    { sick, partner, healthy: 3 - sick - partner },
    { sickMs: FAULT_MS, clients, progress: () => {} },
  );
  const gapMs = Math.max(...[...gaps.values()].map(({ ms, isOpen }) => (isOpen ? Number.POSITIVE_INFINITY : ms)));
  return { ...assertDefined(observed, "an observation"), gapMs };
}

/** A round trip has no direction, so `status` lists the ends of a slow link in the order of their names. */
const describeLink = (ends: readonly string[], kind: string): string =>
  `${kind === "slow" ? ends.toSorted().join("-") : ends.join(">")} ${kind}`;

/** Returns a function that describes what has changed since this call. */
async function startObserving(masters: Masters, roles: Roles): Promise<() => Promise<Omit<Observation, "gapMs">>> {
  const leasesBefore = await masters.leases();
  const roleOf = (name: string | null) => Object.entries(roles).find(([, member]) => nameOf(member) === name)?.[0] ?? "none";
  return async () => {
    const [{ code, verdict, quorum, members, links }, leases] = await Promise.all([masters.status(), masters.leases()]);
    const moves = leases.map(({ leaseTransitions = 0 }, i) => leaseTransitions - (leasesBefore[i]?.leaseTransitions ?? 0));
    const facts = [
      quorum.leader === null ? "no leader" : `the leader ${roleOf(quorum.leader) === "leader" ? "stayed" : "changed"}`,
      `the controllers ${moves[0] === 0 ? "stayed" : "moved"}`,
      `status ${code} ${verdict}, ${quorum.up} up, can lose ${quorum.canLose}`,
      `sick [${members.flatMap(({ name, sickness }) => (sickness === undefined ? [] : [roleOf(name)])).sort()}]`,
      `links [${links.map(({ from, to, kind }) => describeLink([roleOf(from), roleOf(to)], kind)).sort()}]`,
    ];
    return { state: facts.join("; "), leaseMoves: Math.max(...moves) };
  };
}
