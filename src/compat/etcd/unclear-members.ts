import { distance } from "fastest-levenshtein";
import { OperationError } from "../../operations/base/index.ts";
import type { ParsedEtcd } from "./flags.ts";

const MEMBER_SOURCES = ["initial-cluster", "discovery-srv", "discovery-endpoints", "discovery-token"];
/** More edits would match the variables that Kubernetes sets for a Service, such as ETCD_DISCOVERY_PORT. */
const TYPO_EDITS_MAX = 2;

/** Keeps a member without data from bootstrapping a cluster of its own because a setting about its peers was not understood. */
export function throwIfMembersUnclear({ settings, unknown }: ParsedEtcd): void {
  const hasSource = MEMBER_SOURCES.some((flag) => settings.get(flag));
  const missing = [...(hasSource ? [] : MEMBER_SOURCES), ...(settings.get("initial-cluster-state") ? [] : ["initial-cluster-state"])];
  const suspects = [...missing, "discovery-config"];
  const isSuspect = (name: string): boolean =>
    suspects.some((suspect) => distance(name.replace(/^etcd-/, ""), suspect) <= TYPO_EDITS_MAX) ||
    (!hasSource && /initial-cluster(?!-token|-state)/.test(name));
  const typo = unknown.find(({ name }) => isSuspect(name));
  if (typo !== undefined)
    throw new OperationError(
      "wrongValue",
      `${typo.written} is not understood, and without it this member could bootstrap a separate cluster`,
      {
        fix: "correct its spelling or its place, or remove it",
      },
    );
  if (!hasSource && settings.get("discovery-srv-name"))
    throw new OperationError("wrongValue", "--discovery-srv-name is set without --discovery-srv", { fix: "--discovery-srv DOMAIN" });
}
