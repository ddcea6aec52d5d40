// Pauses two of three members for a minute, while busy clients use the third. No guard may take them for a flood.
import { assertDefined } from "../../../src/lib/base/index.ts";
import { until } from "../../kit/until.ts";
import { wait } from "../clients.ts";
import { BEAT, CONFIG_MAPS, call } from "../sick/clients.ts";
import { startOurs } from "../sick/ours.ts";
import { patientAt } from "../sick/run.ts";
import type { Place, Subject } from "../sick/subject.ts";
import { startTheirs } from "../sick/theirs.ts";
import { apiClients, type BusyClient, SERVED, storeClients, USER } from "./busy-clients.ts";
import { type LinksOptions, selectCases } from "./options.ts";

const OUTAGE_MS = 60_000;
/** The clients go on for this long after the return, which is one period of the flood guard. */
const RETURN_MS = 10_000;
const SEND_EVERY_MS = 20;
const SURVIVORS: Readonly<Record<string, Place>> = { leader: "leader", follower: "follower" };

/** Which clients may get which outcomes. A run with `--peers` prints those of etcd and kube-apiserver. */
const ALLOWED: readonly (readonly [client: RegExp, outcome: RegExp])[] = [
  [/./, /^served$/],
  [/^store \w+, \d/, /^(DEADLINE_EXCEEDED|CANCELLED)$/],
  [/^store (reads|writes|lease)/, /^UNAVAILABLE etcdserver: (request timed out|no leader|leader changed)/],
  [/^store writes/, /^DEADLINE_EXCEEDED etcdserver: request timed out/],
  [/^API \w+, \d/, /^given up$/],
  [/^API watch/, /^(created|ended)$/],
  [/^API/, /^HTTP (429|500|504)$/],
  // kube-apiserver gives these two while it starts or stops, and client-go retries both. Trimast uses them in an outage too: 503 for
  // a request that stored nothing, and REFUSED_STREAM for one that crosses the GOAWAY which sends clients to another master.
  [/^API/, /^(HTTP 503|reset 7)$/],
];

const BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
const BINDING = {
  metadata: { name: USER },
  roleRef: { kind: "ClusterRole", name: "cluster-admin" },
  subjects: [{ kind: "User", name: USER }],
};

/** Sends one client's requests at its rate, and counts their outcomes. */
class Tally {
  readonly name: string;
  readonly outcomes = new Map<string, number>();
  servedMs = 0;
  readonly timer: NodeJS.Timeout;

  constructor(name: string, client: BusyClient) {
    this.name = name;
    const startMs = performance.now();
    let sent = 0;
    this.timer = setInterval(() => {
      for (; sent < ((performance.now() - startMs) / 1_000) * client.perSecond; sent++) client.send(this.#report);
    }, SEND_EVERY_MS);
  }

  readonly #report = (outcome: string): void => {
    this.outcomes.set(outcome, (this.outcomes.get(outcome) ?? 0) + 1);
    if (outcome === SERVED) this.servedMs = performance.now();
  };
}

export async function runOutage(options: LinksOptions): Promise<readonly string[]> {
  const { peers } = options;
  const wrong = await playEach(await startOurs(), options);
  if (peers !== undefined) await playEach(await startTheirs({ etcd: `${peers}/etcd`, apiserver: `${peers}/kube-apiserver` }), options);
  return wrong;
}

async function playEach(subject: Subject, options: LinksOptions): Promise<readonly string[]> {
  const wrong: string[] = [];
  await until("the API takes a write", () => call(subject, { method: "POST", path: CONFIG_MAPS, body: BEAT }));
  await call(subject, { method: "POST", path: BINDINGS, body: BINDING });
  for (const [name, place] of selectCases(SURVIVORS, options)) {
    options.progress(`${subject.name}, the ${name} survives`);
    wrong.push(...(await play(subject, place, options)).map((what) => `at the ${name}, ${what}`));
  }
  await subject.stop();
  return wrong;
}

async function play(subject: Subject, place: Place, { progress }: LinksOptions): Promise<readonly string[]> {
  const { sick: survivor, partner, healthy } = await until(`a ${place} is known`, () => patientAt(subject, place));
  const groups = [await storeClients(assertDefined(subject.stores[survivor], "a store")), apiClients(subject, subject.apiAt(survivor))];
  const tallies = groups.flatMap(({ clients }) => Object.entries(clients).map(([name, client]) => new Tally(name, client)));
  await until("each client is served", () => tallies.every(({ servedMs }) => servedMs > 0));
  for (const { outcomes } of tallies) outcomes.clear();
  await Promise.all([partner, healthy].map((sick) => subject.sicken("paused", { sick, partner, healthy })));
  await wait(OUTAGE_MS);
  await subject.heal();
  await wait(RETURN_MS);
  const sinceMs = performance.now();
  const findWaiting = () => tallies.filter(({ servedMs }) => servedMs < sinceMs).map(({ name }) => `${name}: not served again`);
  const wrong = await until("each client is served again", () => findWaiting().length === 0).then(findWaiting, findWaiting);
  for (const { name, outcomes, timer } of tallies) {
    clearInterval(timer);
    progress(`  ${name}: ${[...outcomes].map(([outcome, count]) => `${count} ${outcome}`).join("; ")}`);
    const foreign = [...outcomes.keys()].filter((outcome) => !ALLOWED.some(([client, known]) => client.test(name) && known.test(outcome)));
    wrong.push(...foreign.map((outcome) => `${name}: ${outcome}`));
  }
  for (const group of groups) group.close();
  return wrong;
}
