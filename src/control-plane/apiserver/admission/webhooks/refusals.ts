import { badRequest, isObject, type JsonObject, type Status, StatusError, type StatusReason } from "../../../../kube/meta/index.ts";

const CODE_MIN = 400;
/** What HTTP can carry. */
const CODE_MAX = 999;

/** A webhook's "no": its own code, reason and details, with Kubernetes' words before its message. */
export function denial(name: string, status: JsonObject = {}): StatusError {
  const by = `admission webhook ${JSON.stringify(name)} denied the request`;
  const { message, reason, code, details } = status;
  const why = [message, reason].find((text) => typeof text === "string" && text !== "");
  const given = typeof code === "number" && Number.isInteger(code) ? code : 0;
  return new StatusError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: why === undefined ? `${by} without explanation` : `${by}: ${why}`,
    ...(typeof reason === "string" && reason !== "" ? { reason: reason as StatusReason } : {}),
    ...(isObject(details) ? { details: details as NonNullable<Status["details"]> } : {}),
    code: Math.min(Math.max(given, CODE_MIN), CODE_MAX),
  });
}
export const dryRunRefusal = (name: string): StatusError =>
  badRequest(`admission webhook ${JSON.stringify(name)} does not support dry run`);
export const calling = (name: string, why: string): string => `failed calling webhook ${JSON.stringify(name)}: ${why}`;
