import { expect, test } from "vitest";
import {
  type ApiResponse,
  Deadlines,
  RequestContext,
  requestInfo,
  textResponse,
} from "../../../../src/control-plane/apiserver/chain/index.ts";
import type { StatusError } from "../../../../src/kube/meta/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";

const clock = new MovableClock();
const deadlines = new Deadlines(clock);
const newWork = (): RequestContext => new RequestContext(new AbortController());
const never = (): Promise<ApiResponse> => new Promise(() => {});
/** The answer's code, or "waiting" when there is none after so many seconds. */
async function after(seconds: number, url: string, answer = never): Promise<number | "waiting"> {
  const answered = deadlines.within(requestInfo("GET", url), newWork(), answer).then(
    (response) => response.code,
    (error: StatusError) => error.status.code,
  );
  clock.advance(seconds * 1_000);
  return Promise.race([answered, new Promise<"waiting">((resolve) => setImmediate(() => resolve("waiting")))]);
}

test.each([
  { name: "within a minute it may take its time", url: "/api/v1/pods", seconds: 59, code: "waiting" },
  { name: "then it is over", url: "/api/v1/pods", seconds: 62, code: 504 },
  { name: "a client may ask for less", url: "/api/v1/pods?timeout=5s", seconds: 7, code: 504 },
  { name: "also for less than a second", url: "/api/v1/pods?timeout=300ms", seconds: 0.4, code: 504 },
  { name: "but not for more", url: "/api/v1/pods?timeout=1h", seconds: 62, code: 504 },
  { name: "zero is no limit of its own", url: "/api/v1/pods?timeout=0s", seconds: 50, code: "waiting" },
  { name: "a watch lasts", url: "/api/v1/pods?watch=1", seconds: 600, code: "waiting" },
  { name: "so do logs", url: "/api/v1/namespaces/d/pods/p/log?follow=true", seconds: 600, code: "waiting" },
])("$name", async ({ url, seconds, code }) => {
  expect(await after(seconds, url)).toBe(code);
});

test("what is no duration is refused before anything is done", async () => {
  const begun: string[] = [];
  const info = requestInfo("GET", "/api/v1/pods?timeout=soon");
  const answer = async () => {
    begun.push("begun");
    return textResponse(200, "");
  };
  await expect(deadlines.within(info, newWork(), answer)).rejects.toThrow(
    'invalid timeout specified in the request URL - time: invalid duration "soon"',
  );
  expect(begun).toEqual([]);
});

test("a request that ends after it was given up on leaves those that came later alone", async () => {
  let finish = (_: ApiResponse): void => {};
  const late = new Promise<ApiResponse>((resolve) => {
    finish = resolve;
  });
  expect(await after(62, "/api/v1/pods", () => late)).toBe(504);
  const next = after(0, "/api/v1/pods");
  finish(textResponse(200, ""));
  expect(await next).toBe("waiting");
  const [first, second] = [after(30, "/api/v1/pods"), after(32, "/api/v1/pods")];
  expect([await first, await second]).toEqual([504, "waiting"]);
  expect(await after(0, "/api/v1/pods", async () => textResponse(200, ""))).toBe(200);
});
