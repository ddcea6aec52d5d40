import { kubeconfigPath, type RingName } from "../../cluster/pki/index.js";
import { createNodeClock } from "../../lib/host/node/index.js";
import type { Phase, RotationKind } from "../../master/rotation/index.js";
import { requireClusterFile } from "../../operations/observe/index.js";
import { type RotationEvent, rotateKeys, type WaitReason } from "../../operations/rotate/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { addDataDirToHint } from "../hints.js";
import { createClientOptionsFactory, type KvFlags, resolveStoreEndpoints } from "../kv/kv.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { ok, warn } from "../style.js";
import { parseDurationFlag } from "./faults.js";

// Implements two commands that replace keys while the cluster runs. `trimast rotate tokens` replaces the key that signs service account
// tokens, and `trimast rotate authority` replaces the certificate authorities (CAs). A rotation has three phases: all components first
// "trust" the new keys, then "sign" with them, and finally "drop" the old ones. A master is a control-plane process.

export interface RotateFlags extends Pick<KvFlags, "dataDir" | "user" | "passwordFile"> {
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
  const [graceMs, timeoutMs = 0] = [parseDurationFlag(flags.grace, "--grace"), parseDurationFlag(flags.timeout, "--timeout")];
  requireClusterFile(dataDir);
  const endpoints = resolveStoreEndpoints(flags);
  const resumeCommand = addDataDirToHint(`trimast rotate ${kind}`, flags.dataDir);
  const outcome = await rotateKeys({
    ...{ dataDir, kind, graceMs, timeoutMs, endpoints },
    until: flags.until ?? "drop",
    skippedNodes: flags.skipNode ?? [],
    buildClientOptions: createClientOptionsFactory(flags),
    clock: createNodeClock(),
    report: (event) => out.print(describeEvent(event, kind, out)),
  });
  if (outcome.kind === "timedOut") {
    // TE0252 is the CLI's error code for an unfinished rotation.
    const { what, fix } = describeWait(outcome.wait);
    throw new CliError("TE0252", `timed out in phase ${outcome.phase}, waiting for ${what}`, {
      fix: `${fix}; then: trimast rotate ${kind}`,
    });
  }
  if (outcome.kind === "paused" && kind === "authority" && outcome.phase === "trust")
    out.print("    now restart pods that read ca.crt only once, as client-go does: they then trust both CAs");
  if (outcome.kind === "paused")
    out.print(warn(out.style, `paused after ${outcome.phase}, and the old keys are still trusted; to continue: ${resumeCommand}`));
  else
    out.print(
      ["", "  Remaining manual steps:", ...listFollowUps(outcome.rotated, dataDir).map((followUp) => `  - ${followUp}`)].join("\n"),
    );
  return EXIT.done;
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
      const { what, fix } = describeWait(event.wait);
      return `${warn(style, `${event.phase}: waiting for ${what}`)}\n    ${fix}`;
    }
  }
}

function describeWait(wait: WaitReason): { readonly what: string; readonly fix: string } {
  if (wait.kind === "error") return { what: `the cluster: ${wait.message}`, fix: "trimast status" };
  const { on: waitingFor, pending } = wait;
  const shown = pending.slice(0, NAMES_SHOWN_MAX).map(({ name, problem }) => (problem === undefined ? name : `${name} (${problem})`));
  const names = `${shown.join(", ")}${pending.length > shown.length ? ` and ${pending.length - shown.length} more` : ""}`;
  const nameArg = pending.length === 1 ? pending[0]?.name : "NAME";
  const plural = pending.length > 1 ? "s" : "";
  // The rotation waits for masters, for nodes, or for API objects such as Secrets that still have old tokens.
  if (waitingFor === "objects") return { what: names, fix: "the controllers replace tokens in Secrets: check that they are running" };
  if (waitingFor === "masters")
    return {
      what: `master${plural} ${names}`,
      fix: `start the master with this Trimast version, or if it is permanently lost: trimast remove ${nameArg}`,
    };
  return {
    what: `node${plural} ${names}`,
    fix: `start the node with this Trimast version, or continue without it: --skip-node ${nameArg}, or kubectl delete node ${nameArg}`,
  };
}

/**
 * Lists the manual steps after a rotation. A `RingName` identifies one key ring, which holds the old and new keys for one purpose: "sa"
 * signs service account tokens, and the others are CAs.
 */
function listFollowUps(rotated: readonly RingName[], dataDir: string): readonly string[] {
  const followUps: Readonly<Record<RingName, readonly string[]>> = {
    sa: [
      "Replace tokens that were copied out of the cluster, from Secrets or from kubectl create token.",
      "Restart pods that read their token only once.",
      "To lock out a former master, also run: trimast rotate authority",
    ],
    ca: [
      `Replace all kubeconfigs: copy ${kubeconfigPath(dataDir)} again, or run trimast kubeconfig --for NAME.`,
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
