import { readFlagOrEnv } from "../../cluster/settings/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import type { UpSettings } from "../../operations/up/index.ts";
import { hasConfigOrMastersOption, isAutoPorts, readSettingFlags, resolveUpSettings, type SettingFlags } from "../settings.ts";

export interface UpFlags extends SettingFlags {
  readonly dataDir?: string;
  /** A backup, with whose data a new cluster is created. */
  readonly from?: string;
  readonly detach?: boolean;
  readonly json?: boolean;
  /** The only valid value is "auto", which picks free ports. */
  readonly ports?: string;
  /** An IP address of this machine at which other machines can reach the Kubernetes API, or a wildcard address. */
  readonly listen?: string;
  /** The store's client ports also listen at this address. It has no environment variable, so that an inherited one cannot open them. */
  readonly openStore?: string;
  /** If true, `up` restarts masters that exit. */
  readonly restart?: boolean;
  /** If false, no context is added to the user's kubeconfig. */
  readonly context?: boolean;
  /** `trimast run` sets this, because a client under test should meet the gap that etcd would leave. It is not a flag. */
  readonly isForTests?: boolean;
}

/** Throws for invalid or conflicting flags. The parsed values are not needed here. */
export function checkFlags(flags: UpFlags): void {
  readSettingFlags(flags);
  isAutoPorts(readFlagOrEnv(flags.ports, "ports", process.env));
  if (flags.detach && flags.restart)
    throw new OperationError("wrongValue", "--restart cannot be used with --detach: `up` must keep running to restart masters", {
      fix: "remove either --detach or --restart",
    });
}

export const readUpSettings = (flags: UpFlags): UpSettings => ({
  resolve: async (stored) => {
    const resolved = await resolveUpSettings(flags, stored);
    const { spec } = resolved;
    return flags.isForTests ? { ...resolved, spec: { ...spec, store: { earlySuspicion: false, ...spec.store } } } : resolved;
  },
  specifiesMasters: hasConfigOrMastersOption(flags),
  wantsAutoPorts: isAutoPorts(readFlagOrEnv(flags.ports, "ports", process.env)),
  listen: readFlagOrEnv(flags.listen, "listen", process.env),
  openStore: flags.openStore,
  overrides: readSettingFlags(flags),
});
