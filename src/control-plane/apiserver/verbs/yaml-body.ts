import { tooManyRequests } from "../../../kube/meta/index.ts";
import { type ParsedYaml, parseYaml, parseYamlSteps } from "../../../kube/schema/index.ts";
import type { Bytes, Steps } from "../../../lib/base/index.ts";
import { type Clock, JobQueue, RoundRobin, type Soon } from "../../../lib/host/index.ts";
import type { Exchange } from "./exchange.ts";
import { LARGE_BODY_BYTES, LARGE_YAML_LIMITS, STEPPED_YAML_BYTES } from "./limits.ts";

// Parses YAML request bodies without blocking the event loop. A long body is parsed in steps, and other requests are
// served between the steps.

/**
 * Each API server has two schedulers for these steps, so that ordinary bodies do not queue behind large ones. All ordinary bodies take
 * turns, while only a few large ones are parsed at a time. Several servers can run in one process, and each has its own clock, so the
 * clock serves as the key.
 */
const SCHEDULERS_BY_SERVER = new WeakMap<Clock, { readonly ordinary: RoundRobin; readonly large: JobQueue }>();

/**
 * Parses the YAML body of the request `exchange`. Returns the result directly for a short body, and a promise for a long one. Throws or
 * rejects with DecodeError or StatusError.
 */
export function parseYamlWithoutBlocking(exchange: Exchange, body: Bytes | string): Soon<ParsedYaml> {
  if (body.length < STEPPED_YAML_BYTES) return parseYaml(body);
  const { clock } = exchange.api;
  const schedulers = SCHEDULERS_BY_SERVER.get(clock) ?? { ordinary: new RoundRobin(clock), large: new JobQueue(clock, LARGE_YAML_LIMITS) };
  SCHEDULERS_BY_SERVER.set(clock, schedulers);

  const steps = throwWhenCancelled(parseYamlSteps(body), exchange.work);
  if (body.length < LARGE_BODY_BYTES) return schedulers.ordinary.runToCompletion(steps);
  if (schedulers.large.isFull) throw tooManyRequests("Too many requests, please try again later.", 1);
  return schedulers.large.runToCompletion(steps);
}

/** Runs the steps, and checks before each one that the request has not been cancelled. */
function* throwWhenCancelled<T>(steps: Steps<T>, work: Exchange["work"]): Steps<T> {
  for (;;) {
    work.check();
    const next = steps.next();
    if (next.done) return next.value;
    yield;
  }
}
