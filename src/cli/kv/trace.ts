import { type CallContext, EtcdError, etcdCodeOf, GRPC, type PutRequest, RemoteError } from "../../store/etcd/api/index.ts";
import { RemoteAdmin, type RemoteOptions, type TracedPut } from "../../store/etcd/rpc/client/index.ts";
import { describeStep, describeWait, type WriteTrace } from "../../store/raft/story/index.ts";
import { CliError } from "../errors.ts";
import { type Style, warn } from "../style.ts";

// Implements the flag --trace of `trimast kv put`.

export async function putWithTrace(options: RemoteOptions, context: CallContext, request: PutRequest): Promise<TracedPut> {
  const admin = new RemoteAdmin(options);
  try {
    return await admin.tracePut(context, request);
  } catch (error) {
    if (!(error instanceof RemoteError) || error.code !== GRPC.unimplemented) throw error;
    throw new CliError("TE0002", "this server cannot trace a write, so nothing was written", {
      fix: "leave out --trace; it needs Trimast 0.11.0 or later",
    });
  } finally {
    admin.close();
  }
}

/** Returns the error that the same put would have had without the flag. */
export const toPutError = (text: string): EtcdError => new EtcdError(etcdCodeOf(text) ?? "timeout");

export function formatTrace(style: Style, { steps, unknownAt, waitsFor }: WriteTrace): string {
  const times = steps.map(({ ms }) => `${ms.toFixed(2)} ms`);
  const width = Math.max(...times.map(({ length }) => length));
  return [
    ...steps.map((step, i) => `${times[i]?.padStart(width)}  ${describeStep(step)}`),
    ...unknownAt.map((leader) => warn(style, `${leader} did not report, so its steps are unknown`)),
    ...(waitsFor === undefined ? [] : [warn(style, describeWait(waitsFor))]),
  ].join("\n");
}
