import { tooManyRequests } from "../../../kube/meta/index.js";
import { type ParsedYaml, parseYaml, parseYamlSteps } from "../../../kube/schema/index.js";
import type { Bytes, Steps } from "../../../lib/base/index.js";
import { type Clock, JobQueue, RoundRobin, type Soon } from "../../../lib/host/index.js";
import type { Exchange } from "./exchange.js";
import { LARGE_BODY_BYTES, LARGE_YAML_LIMITS, STEPPED_YAML_BYTES } from "./limits.js";

/**
 * Each API server has its own clock, which serves as its key here. It has two schedulers, so that ordinary manifests do
 * not queue behind large ones: ordinary ones all take turns, and only a few large ones are parsed at a time.
 */
const SCHEDULERS_BY_SERVER = new WeakMap<Clock, { readonly ordinary: RoundRobin; readonly large: JobQueue }>();

/**
 * Parses a YAML request body. A long one is parsed in steps, between which other requests are served, and the result is
 * then a promise. `exchange` is the request. Throws or rejects with DecodeError or StatusError.
 */
export function parseYamlWithoutBlocking(exchange: Exchange, body: Bytes | string): Soon<ParsedYaml> {
  if (body.length < STEPPED_YAML_BYTES) return parseYaml(body);
  const { clock } = exchange.api;
  const schedulers = SCHEDULERS_BY_SERVER.get(clock) ?? { ordinary: new RoundRobin(clock), large: new JobQueue(clock, LARGE_YAML_LIMITS) };
  SCHEDULERS_BY_SERVER.set(clock, schedulers);
  const steps = abortWhenCancelled(parseYamlSteps(body), exchange.work);
  if (body.length < LARGE_BODY_BYTES) return schedulers.ordinary.runToCompletion(steps);
  if (schedulers.large.isFull) throw tooManyRequests("Too many requests, please try again later.", 1);
  return schedulers.large.runToCompletion(steps);
}

function* abortWhenCancelled<T>(steps: Steps<T>, requestContext: Exchange["work"]): Steps<T> {
  for (;;) {
    // This throws if the request was cancelled.
    requestContext.check();
    const next = steps.next();
    if (next.done) return next.value;
    yield;
  }
}
