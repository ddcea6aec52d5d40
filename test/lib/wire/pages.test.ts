import { describe, expect, test } from "vitest";
import { judgePage, type PagePolicy, type PageRequest } from "../../../src/lib/wire/http/index.ts";

const STRICT: PagePolicy = { hosts: ["etcd.example.com"], origins: [], loopbackPages: false };
const LOOPBACK: PagePolicy = { ...STRICT, loopbackPages: true };
const OPEN: PagePolicy = { hosts: ["*"], origins: ["*"], loopbackPages: false };
const ONE: PagePolicy = { ...STRICT, origins: ["https://ui.example.com"] };

const CASES: readonly {
  readonly name: string;
  readonly request: Partial<PageRequest>;
  readonly policy?: PagePolicy;
  readonly verdict: "own" | "allowed" | 403 | 421;
}[] = [
  { name: "a client without a browser", request: { host: "127.0.0.1:2379" }, verdict: "own" },
  { name: "HTTP/1.0 without a host", request: {}, verdict: "own" },
  { name: "IPv6", request: { host: "[::1]:2379" }, verdict: "own" },
  { name: "localhost, in capitals", request: { host: "LocalHost:2379" }, verdict: "own" },
  { name: "a container's name", request: { host: "etcd0:2379" }, verdict: "own" },
  { name: "a name within a cluster", request: { host: "etcd-0.etcd.default.svc.cluster.local:2379" }, verdict: "own" },
  { name: "an advertised name, with the dot at its end", request: { host: "Etcd.Example.com.:2379" }, verdict: "own" },
  { name: "a name that anybody may point here", request: { host: "rebound.example:2379" }, verdict: 421 },
  { name: "a name that begins like an address", request: { host: "127.0.0.1.rebound.example:2379" }, verdict: 421 },
  { name: "a name that ends like an own one", request: { host: "xetcd.example.com" }, verdict: 421 },
  { name: "any name, when all are allowed", request: { host: "rebound.example" }, policy: OPEN, verdict: "own" },
  { name: "a name that the certificate was checked for", request: { host: "db.example:2379", serverName: "db.example" }, verdict: "own" },
  { name: "a foreign name after a handshake by address", request: { host: "db.example", serverName: "127.0.0.1" }, verdict: 421 },
  { name: "a page elsewhere", request: { host: "127.0.0.1:2379", origin: "https://pages.example" }, verdict: 403 },
  { name: "a page in a sandbox or a file", request: { host: "127.0.0.1:2379", origin: "null" }, verdict: 403 },
  { name: "a page of this very port", request: { host: "127.0.0.1:2379", origin: "http://127.0.0.1:2379" }, verdict: "own" },
  { name: "a page of another local port", request: { host: "127.0.0.1:2379", origin: "http://localhost:3000" }, verdict: 403 },
  {
    name: "the same where those may",
    request: { host: "127.0.0.1:6443", origin: "http://localhost:8001" },
    policy: LOOPBACK,
    verdict: "own",
  },
  {
    name: "a page that only begins so",
    request: { host: "a:1", origin: "http://localhost.pages.example" },
    policy: LOOPBACK,
    verdict: 403,
  },
  { name: "a page that is named", request: { host: "a:1", origin: "https://ui.example.com" }, policy: ONE, verdict: "allowed" },
  { name: "the same without TLS is another one", request: { host: "a:1", origin: "http://ui.example.com" }, policy: ONE, verdict: 403 },
  {
    name: "a named page under a foreign name",
    request: { host: "x.example", origin: "https://ui.example.com" },
    policy: ONE,
    verdict: 421,
  },
];

describe("who stands behind a request", () => {
  test.each(CASES)("$name", ({ request, policy = STRICT, verdict }) => {
    const judged = judgePage({ host: undefined, origin: undefined, ...request }, policy);
    expect(judged.kind === "refused" ? judged.status : judged.kind).toBe(verdict);
  });
});
