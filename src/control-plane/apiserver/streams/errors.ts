import { type GroupResource, StatusError, unstructuredRefusal } from "../../../kube/meta/index.ts";

/** An error without a reason: Kubernetes returns its text unchanged. */
export const unnamed = (message: string): StatusError =>
  new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });

/** The error for a client after a node answered with an error: its code, and its text where Kubernetes keeps it. */
export function refusedBy(code: number, text: string, of: GroupResource, name: string): StatusError {
  const { reason, message } = unstructuredRefusal(code, text);
  const status = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure" } as const;
  const named = reason === undefined ? {} : { reason };
  const details = { name, kind: of.resource };
  return new StatusError({ ...status, message: `${message} ( ${of.resource} ${name})`, ...named, details, code });
}
