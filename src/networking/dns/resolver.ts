import type { Bytes } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import { Forwarder, type ServerAddress, type Transport } from "./forwarder.ts";
import { type Answer, CODE, type Question, type ResourceRecord, read16, readAddresses, TYPE, writeQuery } from "./message/index.ts";
import { answerFromZone, nextNames, type ZoneData } from "./zone/index.ts";

/** Servers for names outside the cluster. */
export interface OtherServers {
  readonly servers: readonly ServerAddress[];
  /** Servers of single domains. */
  readonly domains: ReadonlyMap<string, readonly ServerAddress[]>;
}
export interface ResolverOptions {
  readonly clock: Clock;
  readonly zone: ZoneData;
  others(): OtherServers;
  /** The search path of the pod with this address; empty where it is not known. */
  searches(address: string): readonly string[];
}
export interface Found {
  readonly answer: Answer;
  /** It depends on the cluster's objects alone, and not on the client or other servers. */
  readonly isLasting: boolean;
}

/** As the cluster's own names. */
const ALIAS_SECONDS = 5;
/** Longer than this no pod waits for the answer to a question that it did not ask yet: it hears at once that there is no such name. */
const AHEAD_MS_MAX = 300;
const CODE_BITS = 0x0f;
const CUT_BIT = 0x0200;
const isCut = (answer: Bytes): boolean => (read16(answer, 2) & CUT_BIT) !== 0;
const LOOPBACK: ResourceRecord = { kind: "A", name: "localhost", address: "127.0.0.1", ttlSeconds: 3_600 };
export const answerOf = (code: Answer["code"], answers: readonly ResourceRecord[] = []): Answer => ({
  ...{ code, answers, isAuthoritative: false },
  ...{ authority: [], additional: [] },
});

const isForAddresses = ({ type }: Pick<Question, "type">): boolean => type === TYPE.A || type === TYPE.AAAA;

/** Finds the cluster's names itself, and others through the servers that know them. */
export class Resolver {
  readonly #options: ResolverOptions;
  readonly #forwarder: Forwarder;
  constructor(options: ResolverOptions) {
    this.#options = options;
    this.#forwarder = new Forwarder(options.clock);
  }

  /** undefined: another server has to be asked. `from`: the client's address. */
  async find(question: Question, from: string): Promise<Found | undefined> {
    const own = this.#own(question);
    if (own === undefined) return undefined;
    if (own.code === CODE.noName) return { answer: (await this.#soon(this.#ahead(question, from))) ?? own, isLasting: false };
    const leadsOut = own.answers.at(-1)?.kind === "CNAME" && isForAddresses(question);
    return { answer: leadsOut ? await this.#followed(question, own) : own, isLasting: !leadsOut };
  }
  /** The whole answer of another server to a whole query. */
  forward(query: Bytes, { name }: Question, transport: Transport): Promise<Bytes> {
    return this.#forwarder.ask(query, this.#serversFor(name), transport);
  }

  #own(question: Question): Answer | undefined {
    const answer = answerFromZone(question, this.#options.zone);
    if (answer !== undefined) return answer;
    const name = question.name.toLowerCase();
    if (name === "localhost") return answerOf(CODE.ok, question.type === TYPE.A ? [LOOPBACK] : []);
    // No server in the world knows a name without a dot, and `invalid` is promised to stay empty (RFC 6761).
    return (name !== "" && !name.includes(".")) || name.endsWith(".invalid") ? answerOf(CODE.noName) : undefined;
  }
  #serversFor(name: string): readonly ServerAddress[] {
    const { servers, domains } = this.#options.others();
    const labels = name.toLowerCase().split(".");
    const domain = labels.map((_, i) => labels.slice(i).join(".")).find((suffix) => domains.has(suffix));
    return (domain === undefined ? undefined : domains.get(domain)) ?? servers;
  }
  /** An alias for a name elsewhere comes with that name's addresses, since many clients do not ask again. */
  async #followed({ type }: Question, answer: Answer): Promise<Answer> {
    const last = answer.answers.at(-1);
    if (last?.kind !== "CNAME") return answer;
    const { code, answers } = await this.#addresses({ name: last.target, type });
    return { ...answer, code, answers: [...answer.answers, ...answers] };
  }
  /** Addresses, from whichever server knows them. */
  async #addresses(question: Question): Promise<Answer> {
    const own = this.#own(question);
    if (own !== undefined) return own;
    const [query, servers] = [writeQuery(0, question), this.#serversFor(question.name)];
    const short = await this.#forwarder.ask(query, servers, "udp");
    // A cut answer may have no address at all.
    const found = isCut(short) ? await this.#forwarder.ask(query, servers, "tcp") : short;
    return answerOf((read16(found, 2) & CODE_BITS) as Answer["code"], readAddresses(found));
  }
  /** The answer that a pod would come to by its search path, as an alias; undefined: it goes on by itself. */
  async #ahead({ name, type }: Question, from: string): Promise<Answer | undefined> {
    if (!isForAddresses({ type })) return undefined;
    const searches = this.#options.searches(from);
    const names = nextNames(name, searches);
    const [namespace = ""] = searches[0]?.split(".", 1) ?? [];
    // Programs ask for pods of a service by their whole names, also before these are there.
    const isWhole = this.#options.zone.service(namespace, names.at(-1)?.split(".").at(-1) ?? "") !== undefined;
    if (names.length === 0 || isWhole) return undefined;
    for (const target of names) {
      const found = await this.#addresses({ name: target, type });
      if (found.code === CODE.ok)
        return { ...found, answers: [{ kind: "CNAME", name, target, ttlSeconds: ALIAS_SECONDS }, ...found.answers] };
      if (found.code !== CODE.noName) return undefined;
    }
    return undefined;
  }

  /** undefined: not within the time, or not at all. */
  async #soon<T>(finding: Promise<T>): Promise<T | undefined> {
    const found = new AbortController();
    const late = pause(this.#options.clock, AHEAD_MS_MAX, found.signal).then(() => undefined);
    try {
      return await Promise.race([finding.catch(() => undefined), late]);
    } finally {
      found.abort();
    }
  }
}
