// One bug for each row of the guarantees. Each makes the scheduler and the controllers misread a field, while the store keeps the truth.
import { utf8, utf8Text } from "../../../src/lib/base/index.ts";
import type { BugHooks } from "../bug-hooks.ts";
import type { Handle } from "../masters.ts";

/** Replaces the value of each field with this name in the watch events of a resource. */
const misreading =
  (resource: string, field: string, value: unknown) =>
  (handle: Handle): Handle =>
  async (request) => {
    const response = await handle(request);
    if (response.kind !== "stream" || !request.url.includes(`/${resource}?`)) return response;
    const misread = (text: string) => JSON.parse(text, (key, actual) => (key === field ? value : actual));
    let rest = "";
    const misreadLines = (text: string): string => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      return lines.map((line) => `${JSON.stringify(misread(line))}\n`).join("");
    };
    return {
      ...response,
      start: (sink) =>
        response.start({ write: (bytes) => sink.write(utf8(misreadLines(utf8Text(bytes)))), end: () => sink.end(), queuedBytes: 0 }),
    };
  };

export const GUARANTEE_BUGS = {
  rolloutUnlimited: {
    says: "a rollout ignores maxUnavailable",
    seed: 0,
    scenario: "guarantees",
    story: "rolling",
    caughtAs: /^Deployment maxUnavailable: /,
    door: misreading("deployments", "maxUnavailable", "100%"),
  },
  parallelismIgnored: {
    says: "a Job starts all its pods at once",
    seed: 1,
    scenario: "guarantees",
    story: "job",
    caughtAs: /^Job creates no surplus: /,
    door: misreading("jobs", "parallelism", 100),
  },
  orderIgnored: {
    says: "a StatefulSet starts all its pods at once",
    seed: 0,
    scenario: "guarantees",
    story: "stateful",
    caughtAs: /^StatefulSet creates in order: /,
    door: misreading("statefulsets", "podManagementPolicy", "Parallel"),
  },
  tolerationIgnored: {
    says: "a taint evicts pods that still tolerate it",
    seed: 0,
    scenario: "guarantees",
    story: "lostNodes",
    caughtAs: /^toleration: /,
    door: misreading("pods", "tolerationSeconds", 0),
  },
  nodeOvercommitted: {
    says: "the scheduler overrates the nodes' CPUs",
    seed: 1,
    scenario: "guarantees",
    story: "placement",
    caughtAs: /^node capacity: /,
    door: misreading("nodes", "cpu", "100"),
  },
  blockingIgnored: {
    says: "the garbage collector does not wait for a blocking dependent",
    seed: 0,
    scenario: "guarantees",
    story: "owners",
    caughtAs: /^an owner waits for blocking dependents: /,
    door: misreading("configmaps", "blockOwnerDeletion", false),
  },
  quotaTooLarge: {
    says: "the quota controller publishes a limit that is too large",
    seed: 0,
    scenario: "guarantees",
    story: "quota",
    caughtAs: /^quota: /,
    door: misreading("resourcequotas", "spec", { hard: { pods: "100" } }),
  },
} as const satisfies Record<string, BugHooks>;
