import { type NamespaceOption, type NamespaceOptionInit, NamespaceMode as ProtoMode } from "../../../lib/wire/gen/cri-runtime.ts";
import { CriError, type NamespaceMode, type Namespaces } from "../api/index.ts";

const MODES = { pod: ProtoMode.POD, container: ProtoMode.CONTAINER, node: ProtoMode.NODE } as const;
const NAMES: readonly NamespaceMode[] = ["pod", "container", "node"];

export const toNamespaces = ({ network, pid, ipc, users }: Namespaces): NamespaceOptionInit => ({
  network: MODES[network],
  pid: typeof pid === "string" ? MODES[pid] : ProtoMode.TARGET,
  ipc: MODES[ipc],
  targetId: typeof pid === "string" ? "" : pid.target,
  usernsOptions: users === undefined ? undefined : { mode: ProtoMode.POD, ...users },
});

export function namespacesOf(options: NamespaceOption | undefined): Namespaces {
  const { network = 0, pid = 0, ipc = 0, targetId = "", usernsOptions } = options ?? {};
  if (usernsOptions !== undefined && usernsOptions.mode !== ProtoMode.POD && usernsOptions.mode !== ProtoMode.NODE)
    throw new CriError("invalid", "a user namespace is a pod's or the machine's");
  return {
    network: network === ProtoMode.NODE ? "node" : "pod",
    pid: pid === ProtoMode.TARGET ? { target: targetId } : (NAMES[pid] ?? "pod"),
    ipc: ipc === ProtoMode.NODE ? "node" : "pod",
    ...(usernsOptions?.mode === ProtoMode.POD && usernsOptions.uids.length > 0 ? { users: usernsOptions } : {}),
  };
}
