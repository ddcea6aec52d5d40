import { Readable } from "node:stream";
import { type NodeVerb, VERBS } from "../../../faults/table/index.ts";
import type { Pod } from "../../../kube/api/index.ts";
import { utf8 } from "../../../lib/base/index.ts";
import type { ProcessStreams } from "../../cri/api/index.ts";
import { allContainersOf } from "../config/index.ts";
import type { CommandEnd, ContainerRef, NodeRuntime, Refused } from "../server/runtime.ts";
import { listStatuses } from "./containers.ts";

export interface HollowPods {
  /** A pod of one of these nodes. */
  pod(namespace: string, name: string): Pod | undefined;
  pods(): readonly Pod[];
  faultOf?(node: string): NodeVerb | undefined;
}

/** The runtime of hollow nodes: it answers that nothing runs here, and names the requested container. */
export function hollowRuntime(of: HollowPods, clock: { wallMs(): number }): NodeRuntime {
  const statement = ({ namespace, pod, container }: ContainerRef): string => {
    const found = of.pod(namespace, pod);
    const image = (found && allContainersOf(found).find((c) => c.name === container))?.image ?? "";
    return `hollow node ${found?.spec.nodeName ?? ""}: nothing runs here; pod ${namespace}/${pod} container ${container}, image ${image}\n`;
  };
  return {
    pods: () => of.pods(),
    nodeOf: (namespace, name) => of.pod(namespace, name)?.spec.nodeName,
    refuses: (ref) => {
      const pod = of.pod(ref.namespace, ref.pod);
      const fault = of.faultOf?.(pod?.spec.nodeName ?? "");
      if (fault === undefined) return refusal(pod, ref);
      return { kind: "refused", code: 500, message: `hollow node ${pod?.spec.nodeName} is ${VERBS[fault].participle}` };
    },
    refusesLogs: ({ namespace, pod: name, container }, { previous }) => {
      const pod = of.pod(namespace, name);
      if (!previous || ((pod && listStatuses(pod))?.find((one) => one.name === container)?.restartCount ?? 0) > 0) return undefined;
      return { kind: "refused", code: 400, message: `previous terminated container "${container}" in pod "${name}" not found` };
    },
    logs: (ref, { follow, tailLines, timestamps, limitBytes, stream }) => {
      const text = `${timestamps ? `${new Date(clock.wallMs()).toISOString()} ` : ""}${statement(ref)}`;
      const isEmpty = tailLines === 0 || stream === "Stderr";
      const lines = new Readable({ read: () => {} });
      lines.push(isEmpty ? "" : utf8(text).subarray(0, limitBytes));
      // With `follow` the stream stays open, as for a container that logs nothing.
      if (!follow) lines.push(null);
      return lines;
    },
    exec: async (ref, command, streams) => {
      streams.stdin?.resume();
      const exit = exitOf(command);
      if (exit !== undefined) return { kind: "exited", code: exit };
      return said(streams, statement(ref));
    },
    attach: async (ref, streams) => {
      streams.stdin?.resume();
      return said(streams, statement(ref));
    },
    connect: async (namespace, pod, port) => {
      throw new Error(
        `hollow node ${of.pod(namespace, pod)?.spec.nodeName ?? ""}: nothing listens on port ${port} of pod ${namespace}/${pod}`,
      );
    },
  };
}

function said(streams: ProcessStreams, text: string): CommandEnd {
  (streams.stdout ?? streams.stderr)?.write(streams.tty ? text.replace("\n", "\r\n") : text);
  return { kind: "exited", code: 0 };
}
/** Supports `exit N`, alone or with a shell's -c, so that scripts that check exit codes can be tried. */
function exitOf(command: readonly string[]): number | undefined {
  const script = command.at(-2) === "-c" ? (command.at(-1) ?? "") : command.join(" ");
  const found = /(?:^|[;&]\s*)exit (\d{1,3})\s*$/.exec(script.trim());
  return found === null ? undefined : Number(found[1]) & 255;
}

function refusal(
  pod: Pod | undefined,
  { namespace, pod: name, container }: { readonly namespace: string; readonly pod: string; readonly container: string | undefined },
): Refused | undefined {
  if (pod === undefined) return { kind: "refused", code: 404, message: `pod "${name}" not found in namespace "${namespace}"\n` };
  if (container === undefined) return undefined;
  if (!allContainersOf(pod).some((c) => c.name === container))
    return { kind: "refused", code: 404, message: `container ${container} not found in pod ${name}_${namespace}\n` };
  const status = listStatuses(pod).find((s) => s.name === container);
  const waiting =
    status === undefined ? "ContainerCreating" : status.state?.waiting && (status.state.waiting.reason ?? "ContainerCreating");
  if (waiting === undefined || (status?.restartCount ?? 0) > 0) return undefined;
  const reason = waiting === "ContainerCreating" ? "is waiting to start: ContainerCreating" : `is waiting to start: ${waiting}`;
  return { kind: "refused", code: 400, message: `container "${container}" in pod "${name}" ${reason}` };
}
