import { expect, test } from "vitest";
import { parseChallenge } from "../../../src/node/images/registry/challenge.ts";

const BEARER = { kind: "bearer", realm: "https://a/token", service: "s", scope: "repository:x:pull,push" };
const TEXT = 'Bearer realm="https://a/token",service="s",scope="repository:x:pull,push"';
test.each([
  [TEXT, BEARER],
  [`Basic realm="a", ${TEXT}`, BEARER],
  [`${TEXT}, Basic realm="b"`, BEARER],
  [`Negotiate, ${TEXT}`, BEARER],
  ['Basic realm="say, Bearer realm=x"', { kind: "basic" }],
  ['Bearer realm="https://a/token", service=s, Scope="repository:x:pull,push"', BEARER],
  [TEXT.replace("Bearer", 'Bearer error="say \\"no\\", Basic",'), { ...BEARER, error: 'say "no", Basic' }],
  [`${TEXT}, Bearer realm="https://b/token"`, BEARER],
  ["basic", { kind: "basic" }],
  ['Bearer service="s"', undefined],
  ["Negotiate", undefined],
  [undefined, undefined],
] as const)("a registry that wants %s", (header, challenge) => expect(parseChallenge(header)).toEqual(challenge));
