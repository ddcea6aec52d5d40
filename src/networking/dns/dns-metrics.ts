import { type Bytes, CounterVec, counters, doubling, type Family, gauge, Histogram, histograms } from "../../lib/base/index.ts";
import type { Transport } from "./forwarder.ts";
import { questionType, read16, TYPE } from "./message/index.ts";

/** Packets of one question and its answer. */
export interface Answered {
  readonly transport: Transport;
  readonly query: Bytes;
  readonly answer: Bytes;
  readonly seconds: number;
}

/** What the default configuration of CoreDNS has here. */
const SERVER = { server: "dns://:53", zone: ".", view: "" };
const CACHE = { server: "dns://:53", zones: ".", view: "" };
/** Types and codes are a few dozen; clients can make up more. */
const SERIES_MAX = 256;
const SECONDS = doubling(0.000_25, 16);
const BYTES = [0, 100, 200, 300, 400, 511, 1_023, 2_047, 4_095, 8_291, 16_000, 32_000, 48_000, 64_000];
const TYPES: ReadonlyMap<number, string> = new Map(Object.entries(TYPE).map(([name, type]) => [type, name]));
const CODES = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];

/** Counts questions under the names that CoreDNS gives them, so that its dashboards and alerts work. */
export class DnsMetrics {
  readonly #requests = new CounterVec(SERIES_MAX);
  readonly #responses = new CounterVec(SERIES_MAX);
  readonly #seconds = new Histogram(SECONDS);
  readonly #bytes = {
    request: { udp: new Histogram(BYTES), tcp: new Histogram(BYTES) },
    response: { udp: new Histogram(BYTES), tcp: new Histogram(BYTES) },
  };
  #hits = 0;
  #misses = 0;

  /** Whether an answer was kept. */
  looked(isHit: boolean): void {
    if (isHit) this.#hits++;
    else this.#misses++;
  }
  answered({ transport, query, answer, seconds }: Answered): void {
    const kind = TYPES.get(questionType(answer)) ?? "other";
    this.#requests.add(`${transport}${kind}`, () => ({ ...SERVER, proto: transport, family: "1", type: kind }));
    const code = CODES[read16(answer, 2) & 0x0f] ?? "other";
    this.#responses.add(code, () => ({ ...SERVER, rcode: code, plugin: "kubernetes" }));
    this.#seconds.observe(seconds);
    this.#bytes.request[transport].observe(query.length);
    this.#bytes.response[transport].observe(answer.length);
  }

  families(entries: number): readonly Family[] {
    const sizes = (what: "request" | "response"): Family =>
      histograms(
        `coredns_dns_${what}_size_bytes`,
        `Size of each ${what}.`,
        (["udp", "tcp"] as const).map((proto) => [{ ...SERVER, proto }, this.#bytes[what][proto]]),
      );
    return [
      this.#requests.family("coredns_dns_requests_total", "Questions, by their type."),
      this.#responses.family("coredns_dns_responses_total", "Answers, by their code."),
      histograms("coredns_dns_request_duration_seconds", "Time until each answer was sent.", [[SERVER, this.#seconds]]),
      sizes("request"),
      sizes("response"),
      gauge("coredns_cache_entries", "Answers that are kept.", [[{ ...CACHE, type: "success" }, entries]]),
      counters("coredns_cache_hits_total", "Questions that a kept answer answers.", [[{ ...CACHE, type: "success" }, this.#hits]]),
      counters("coredns_cache_misses_total", "Questions for which there was no answer yet.", [[CACHE, this.#misses]]),
    ];
  }
}
