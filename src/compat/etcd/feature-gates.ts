import { OperationError } from "../../operations/base/index.ts";
import { ACCEPTED } from "./accepted.ts";
import { type EtcdSettings, isTrue, listOf, type Note, noEffectNote } from "./flags.ts";

/** A gate stands for the flag that older etcd releases have for it. One without a flag has no effect, and `instead` says what happens. */
type Gate = { readonly flag: string } | { readonly instead: string };

const ALL_GATES: Gate = { instead: "only gates that are named take effect" };
const GATES: Readonly<Record<string, Gate>> = {
  InitialCorruptCheck: { flag: "experimental-initial-corrupt-check" },
  CompactHashCheck: { flag: "experimental-compact-hash-check-enabled" },
  LeaseCheckpoint: { flag: "enable-lease-checkpoint" },
  LeaseCheckpointPersist: { flag: "enable-lease-checkpoint-persist" },
  FastLeaseKeepAlive: { instead: "leases are always renewed in the same way" },
  PriorityRequest: { instead: "the store has its own overload protection" },
  StopGRPCServiceOnDefrag: { flag: "stop-grpc-service-on-defrag" },
  TxnModeWriteWithSharedBuffer: { flag: "txn-mode-write-with-shared-buffer" },
  SetMemberLocalAddr: {
    instead: "the routing table chooses the source address of peer connections, and the peer certificate must name it",
  },
  AllAlpha: ALL_GATES,
  AllBeta: ALL_GATES,
};

function parseGates(settings: EtcdSettings): readonly { readonly name: string; readonly value: string; readonly gate: Gate }[] {
  return listOf(settings.get("feature-gates")).map((part) => {
    const [name = "", value] = part.split("=").map((word) => word.trim());
    const fix = "--feature-gates InitialCorruptCheck=true";
    const gate = Object.hasOwn(GATES, name) ? GATES[name] : undefined;
    if (gate === undefined) throw new OperationError("wrongValue", `unrecognized feature gate: ${name}`, { fix });
    if (value === undefined) throw new OperationError("wrongValue", `missing bool value for ${name}`, { fix });
    if (!isTrue(value) && !/^(0|f|false)$/i.test(value))
      throw new OperationError("wrongValue", `invalid value of ${name}=${value}`, { fix });
    return { name, value, gate };
  });
}

/** Adds the flags that the entries of `--feature-gates A=true,B=false` stand for. */
export function withFeatureGates(settings: EtcdSettings): EtcdSettings {
  const flags = parseGates(settings).flatMap(({ gate, value }) => ("flag" in gate ? [[gate.flag, value] as const] : []));
  return flags.length === 0 ? settings : new Map([...settings, ...flags]);
}

/** Returns a log line for each entry of `--feature-gates` that has no effect. */
export const describeIgnoredGates = (settings: EtcdSettings): readonly Note[] =>
  parseGates(settings).flatMap(({ name, gate }) => {
    const instead = "flag" in gate ? ACCEPTED[gate.flag]?.means : gate.instead;
    return instead === undefined ? [] : [noEffectNote(`--feature-gates=${name}`, instead)];
  });
