import { type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { type Answer, TestApi } from "../../kit/api.ts";
import { until } from "../../kit/until.ts";
import { violation, withFindings } from "../../kit/violation.ts";
import { type ApiFault, attackMasters } from "../attack.ts";
import { wait } from "../clients.ts";
import { configurationOf, type Data, isRefused, isRefusedLater, isSlow, NAMESPACE, serveGuard } from "./guard.ts";

export interface WebhooksChaosOptions {
  readonly seed: number;
  readonly durationMs: number;
  readonly writers: number;
  /** Of each writer, whatever the attack lasts. */
  readonly roundsMax: number;
  readonly harmMs: number;
  readonly calmMs: number;
  readonly faults: readonly ApiFault[];
  readonly progress: (line: string) => void;
}
export interface WebhooksChaosReport {
  readonly seed: number;
  readonly faults: readonly string[];
  readonly accepted: number;
  readonly refused: number;
  /** Writes without a response: they may have happened. */
  readonly unknown: number;
  readonly wrong: readonly string[];
}

const MAPS = `/api/v1/namespaces/${NAMESPACE}/configmaps`;
const MERGE = { "content-type": "application/merge-patch+json" };
const PAUSE_MS = 20;
/** Webhooks that answer too late take a second: only so many writes meet one. */
const SLOW_EVERY = 10;

/** Writes through masters that are killed, past webhooks that refuse half of them: none of those may be stored, and all others must be. */
export async function runWebhooksChaos(options: WebhooksChaosOptions): Promise<WebhooksChaosReport> {
  const [first, second] = [await serveGuard(isRefused), await serveGuard(isRefusedLater)];
  const api = await TestApi.start(3);
  const load = new Load(api, options);
  try {
    await made(api, "/api/v1/namespaces", { metadata: { name: NAMESPACE } });
    await guardWith(api, "first", first, { verdict: "bad" });
    const random = seededRandom(options.seed);
    const faults: string[] = [];
    const attacking = attackMasters(api, { ...options, faultsMin: options.faults.length }, random.fork("attack"), faults);
    const writing = Array.from({ length: options.writers }, (_, w) => load.run(`w${w}`, random.fork(`writer ${w}`)));
    const guarding = guardWith(api, "second", second, { later: "bad" }).then(() => load.guardLater());
    await attacking.finally(() => load.stop());
    await Promise.all([...writing, guarding]);
    await load.checkStored();
    return { seed: options.seed, faults, ...load.report };
  } catch (error) {
    throw withFindings(error, load.report.wrong.map(violation));
  } finally {
    await api.stop();
    await Promise.all([first.stop(), second.stop()]);
  }
}

async function made(api: TestApi, path: string, body: object): Promise<void> {
  await until(`${path} has it`, async () => {
    const { code, text } = await api.request("POST", path, body);
    if (code !== 201 && code !== 409) throw new Error(text);
    return true;
  });
}
/** Masters learn of a configuration from the store, a moment after the answer; one that is down learns of it when it starts. */
async function guardWith(api: TestApi, name: string, webhook: Parameters<typeof configurationOf>[1], bad: Data): Promise<void> {
  const { path, body } = configurationOf(name, webhook);
  await made(api, path, body);
  const probe = { metadata: { name: "probe" }, data: bad };
  for (const server of api.servers)
    await until(`${server} asks the webhook ${name}, or is down`, async () => {
      const answer = await api.requestAt(server, "POST", `${MAPS}?dryRun=All`, probe, {}).catch(() => undefined);
      return answer === undefined || answer.text.includes("denied the request");
    });
}

type Outcome = "accepted" | "refused" | "unknown";
const outcomeOf = (answer: Answer | undefined): Outcome => {
  if (answer === undefined || answer.code === 409 || answer.code >= 500) return "unknown";
  return answer.code < 300 ? "accepted" : "refused";
};

class Load {
  readonly #api: TestApi;
  readonly #options: WebhooksChaosOptions;
  /** By object: what was accepted and answered. */
  readonly #accepted = new Map<string, Data>();
  readonly #counts = { accepted: 0, refused: 0, unknown: 0 };
  readonly #wrong: string[] = [];
  #isGuardedLater = false;
  #isOver = false;
  constructor(api: TestApi, options: WebhooksChaosOptions) {
    this.#api = api;
    this.#options = options;
  }
  get report() {
    return { ...this.#counts, wrong: this.#wrong };
  }
  /** From now on both webhooks hold. */
  guardLater(): void {
    this.#isGuardedLater = true;
  }
  stop(): void {
    this.#isOver = true;
  }

  async run(writer: string, random: Random): Promise<void> {
    for (let i = 0; i < this.#options.roundsMax && !this.#isOver; i++) {
      await this.#round(`${writer}-${i}`, i, random);
      await wait(PAUSE_MS);
    }
  }
  async #round(name: string, i: number, random: Random): Promise<void> {
    await this.#create(`${name}-bad`, { verdict: "bad" }, random);
    if (i % SLOW_EVERY === 0) await this.#create(`${name}-slow`, { slow: "yes" }, random);
    if (this.#isGuardedLater) await this.#create(`${name}-later`, { later: "bad" }, random);
    if ((await this.#create(name, { verdict: "good" }, random)) !== "accepted") return;
    // Each is good by itself. Whichever is second must be seen with what the first one wrote.
    await Promise.all([this.#patch(name, { left: "1" }, random), this.#patch(name, { right: "1" }, random)]);
    await this.#patch(name, { verdict: "bad" }, random);
  }

  #create(name: string, data: Data, random: Random): Promise<Outcome> {
    return this.#write(name, data, random, ["POST", MAPS, { metadata: { name }, data }, {}]);
  }
  #patch(name: string, data: Data, random: Random): Promise<Outcome> {
    return this.#write(name, data, random, ["PATCH", `${MAPS}/${name}`, { data }, MERGE]);
  }
  async #write(
    name: string,
    data: Data,
    random: Random,
    request: readonly [string, string, object, Readonly<Record<string, string>>],
  ): Promise<Outcome> {
    const { servers } = this.#api;
    const server = servers[random.below(servers.length)] as string;
    const answer = await this.#api.requestAt(server, ...request).catch(() => undefined);
    const outcome = outcomeOf(answer);
    this.#counts[outcome]++;
    if (outcome !== "accepted") return outcome;
    const stored = { ...this.#accepted.get(name), ...data };
    this.#accepted.set(name, stored);
    if (isBad(stored)) this.#wrong.push(`${server} accepted ${name} with ${JSON.stringify(stored)}`);
    return outcome;
  }

  /** Every master tells the same, and nothing that a webhook would have refused. */
  async checkStored(): Promise<void> {
    for (const server of this.#api.servers) {
      const { items } = await until(`${server} lists all`, async () => {
        const answer = await this.#api.requestAt(server, "GET", MAPS, undefined, {});
        return answer.code === 200 && (answer.json() as unknown as { items: { metadata: { name: string }; data?: Data }[] });
      });
      const stored = new Map(items.map(({ metadata, data }) => [metadata.name, data ?? {}]));
      for (const [name, data] of stored) if (isBad(data)) this.#wrong.push(`${server} has ${name} with ${JSON.stringify(data)}`);
      for (const [name, data] of this.#accepted)
        if (Object.entries(data).some(([key, value]) => stored.get(name)?.[key] !== value))
          this.#wrong.push(`${server} has ${name} with ${JSON.stringify(stored.get(name))} instead of ${JSON.stringify(data)}`);
    }
  }
}
/** `later: bad` is written only after the second webhook is in force. */
const isBad = (data: Data): boolean => isRefused(data) || isRefusedLater(data) || isSlow(data);
