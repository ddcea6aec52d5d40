import { OperationError } from "../../operations/base/index.js";
import { type EtcdSettings, isTrue, listOf } from "./flags.js";

/** etcd's feature gates, each with the flag that it stands for; "" where the feature is always on here, or there is nothing that it would change. */
const GATES: Readonly<Record<string, string>> = {
  InitialCorruptCheck: "experimental-initial-corrupt-check",
  CompactHashCheck: "experimental-compact-hash-check-enabled",
  LeaseCheckpoint: "",
  LeaseCheckpointPersist: "",
  FastLeaseKeepAlive: "",
  PriorityRequest: "",
  StopGRPCServiceOnDefrag: "",
  TxnModeWriteWithSharedBuffer: "",
  SetMemberLocalAddr: "",
  AllAlpha: "",
  AllBeta: "",
};

/** `--feature-gates A=true,B=false` as the flags of their own that older releases have. */
export function withFeatureGates(settings: EtcdSettings): EtcdSettings {
  const flags = listOf(settings.get("feature-gates")).flatMap((part): (readonly [string, string])[] => {
    const [name = "", value] = part.split("=");
    const fix = "--feature-gates InitialCorruptCheck=true";
    if (!Object.hasOwn(GATES, name)) throw new OperationError("wrongValue", `unrecognized feature gate: ${name}`, { fix });
    if (value === undefined) throw new OperationError("wrongValue", `missing bool value for ${name}`, { fix });
    if (!isTrue(value) && !/^(0|f|false)$/i.test(value))
      throw new OperationError("wrongValue", `invalid value of ${name}=${value}`, { fix });
    const flag = GATES[name] as string;
    return flag === "" ? [] : [[flag, value]];
  });
  return flags.length === 0 ? settings : new Map([...settings, ...flags]);
}
