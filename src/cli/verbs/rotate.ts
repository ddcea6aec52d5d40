import { type KeyRingName, kubeconfigPath } from "../../cluster/pki/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import type { Phase, RotationKind } from "../../master/rotation/index.ts";
import { requireClusterFile } from "../../operations/observe/index.ts";
import { type RotationEvent, rotateKeys, type WaitReason } from "../../operations/rotate/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint, addNpxIfNeeded } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { createClientOptionsFactory, resolveStoreEndpoints, type StoreFlags } from "../store-target.ts";
import { ok, warn } from "../style.ts";

// Implements two commands that replace keys while the cluster runs. `trimast rotate tokens` replaces the key that signs service account
// tokens, and `trimast rotate authority` replaces the certificate authorities (CAs). A rotation has three phases: all components first
// "trust" the new keys, then "sign" with them, and finally "drop" the old ones. A master is a control-plane process.

export interface RotateFlags extends Pick<StoreFlags, "dataDir" | "user" | "passwordFile"> {
  readonly until?: Phase;
  readonly grace?: string;
  readonly timeout: string;
  readonly skipNode?: readonly string[];
}

const NAMES_SHOWN_MAX = 5;
/** Describes what has been achieved when a phase is complete. */
const PHASE_RESULTS: Readonly<Record<RotationKind, Readonly<Record<Phase, string>>>> = {
  tokens: {
    trust: "all masters accept the new key, and publish it at /openid/v1/jwks",
    sign: "all masters sign with the new key, and pods and Secrets have new tokens",
    drop: "all masters reject the old key",
  },
  authority: {
    trust: "all masters, nodes and pods trust both the new and the old CAs",
    sign: "all masters and nodes use certificates of the new CAs",
    drop: "all masters and nodes reject the old CAs",
  },
};

/**
 * Runs the rotation and prints its progress. An interrupted command leaves a working cluster, and is resumed by
 * repeating it.
 */
export async function rotate(kind: RotationKind, flags: RotateFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const graceMs = parseDurationFlag(flags.grace, "--grace");
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout") ?? 0;
  requireClusterFile(dataDir);
  const endpoints = resolveStoreEndpoints(flags);
  const resumeCommand = addDataDirToHint(`trimast rotate ${kind}`, flags.dataDir);

  const outcome = await rotateKeys({
    dataDir,
    kind,
    graceMs,
    timeoutMs,
    endpoints,
    until: flags.until ?? "drop",
    skippedNodes: flags.skipNode ?? [],
    buildClientOptions: createClientOptionsFactory(flags),
    clock: createNodeClock(),
    report: (event) => out.print(describeEvent(event, kind, out)),
  });

  switch (outcome.kind) {
    case "timedOut": {
      const { waitingFor, fix } = describeWait(outcome.wait);
      throw new CliError("TE0252", `timed out in phase ${outcome.phase}, waiting for ${waitingFor}`, {
        fix: `${fix}; then: trimast rotate ${kind}`,
      });
    }
    case "paused":
      if (kind === "authority" && outcome.phase === "trust")
        out.print("    now restart pods that read ca.crt only once, as client-go does: they then trust both CAs");
      out.print(warn(out.style, `paused after ${outcome.phase}, and the old keys are still trusted; to continue: ${resumeCommand}`));
      return EXIT.done;
    case "finished": {
      const steps = listFollowUps(outcome.rotated, dataDir).map((followUp) => `  - ${addNpxIfNeeded(followUp)}`);
      out.print(["", "  Remaining manual steps:", ...steps].join("\n"));
      return EXIT.done;
    }
  }
}

function describeEvent(event: RotationEvent, kind: RotationKind, { style }: Out): string {
  switch (event.kind) {
    case "resumed":
      return ok(style, `resuming in phase ${event.phase}`);
    case "confirmed":
      return ok(style, `${event.phase}: ${PHASE_RESULTS[kind][event.phase]}`);
    case "grace":
      return `    waiting ${event.ms / 1_000} s for clients to read ${kind === "tokens" ? "their new tokens" : "the new CAs"} (--grace)`;
    case "waiting": {
      const { waitingFor, fix } = describeWait(event.wait);
      return `${warn(style, `${event.phase}: waiting for ${waitingFor}`)}\n    ${fix}`;
    }
  }
}

function describeWait(wait: WaitReason): { readonly waitingFor: string; readonly fix: string } {
  if (wait.kind === "error") return { waitingFor: `the cluster: ${wait.message}`, fix: "trimast status" };

  const { pending } = wait;
  const names = abbreviateList(pending.map(({ name, problem }) => (problem === undefined ? name : `${name} (${problem})`)));
  const nameArg = pending.length === 1 ? pending[0]?.name : "NAME";
  const plural = pending.length > 1 ? "s" : "";
  switch (wait.on) {
    case "objects":
      return { waitingFor: names, fix: "the controllers replace tokens in Secrets: check that they are running" };
    case "masters":
      return {
        waitingFor: `master${plural} ${names}`,
        fix: `start the master with this Trimast version, or if it is permanently lost: trimast remove ${nameArg}`,
      };
    case "nodes":
      return {
        waitingFor: `node${plural} ${names}`,
        fix: `start the node with this Trimast version, or continue without it: --skip-node ${nameArg}, or kubectl delete node ${nameArg}`,
      };
  }
}

function abbreviateList(names: readonly string[]): string {
  const shown = names.slice(0, NAMES_SHOWN_MAX).join(", ");
  return names.length > NAMES_SHOWN_MAX ? `${shown} and ${names.length - NAMES_SHOWN_MAX} more` : shown;
}

/** Lists the manual steps that remain after the service account key or the CAs were rotated. */
function listFollowUps(rotated: readonly KeyRingName[], dataDir: string): readonly string[] {
  const followUps: Readonly<Record<KeyRingName, readonly string[]>> = {
    sa: [
      "Replace tokens that were copied out of the cluster, from Secrets or from kubectl create token.",
      "Restart pods that read their token only once.",
      "To lock out a former master, also run: trimast rotate authority",
    ],
    ca: [
      `Replace all kubeconfigs: copy ${kubeconfigPath(dataDir)} again, or run trimast kubeconfig --for NAME --role ROLE.`,
      "Create new join tokens: all earlier ones are invalid. Nodes skipped with --skip-node need a new token too.",
      "Restart pods that read ca.crt only once, as client-go does: they cannot open new connections to the API.",
      "To lock out a former master, also run: trimast rotate tokens",
    ],
    "front-proxy-ca": [],
    "etcd-ca": ["Issue new certificates for etcd clients: delete the files that trimast certs wrote, and run it again on this master."],
  };
  return [
    ...rotated.flatMap((name) => followUps[name]),
    "Save a backup: earlier ones contain the old keys. If automatic backups are enabled, the masters save a new one now.",
  ];
}
