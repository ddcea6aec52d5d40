import { type CertificateSigningRequest, RESOURCES } from "../../../kube/api/index.ts";
import { isNotFound, timeText } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { leftMs, plan, waits } from "./plan.ts";

/** Signs approved certificate requests, and deletes old ones. */
export const certificateSigningRow: ControllerDefinition = {
  name: "certificatesigningrequest-signing",
  account: "certificate-controller",
  workers: 5,
  reads: [RESOURCES.certificateSigningRequests],
  create,
};

function create({ informers, client, clock, log, options }: ControllerContext): RunningController {
  const requests = informers.of<CertificateSigningRequest>(RESOURCES.certificateSigningRequests);
  const target = client.resource<CertificateSigningRequest>(RESOURCES.certificateSigningRequests);
  const sign = async (request: CertificateSigningRequest): Promise<void> => {
    const asked = options.signer?.read(request.spec.request);
    if (options.signer === undefined || asked === undefined) {
      log.warn("cannot sign a certificate request", { name: request.metadata.name, key: options.signer !== undefined });
      return;
    }
    const action = plan(request, asked, clock.wallMs());
    const status =
      action.kind === "sign"
        ? { ...request.status, certificate: options.signer.sign(request.spec.request, { ...action, usages: request.spec.usages ?? [] }) }
        : { ...request.status, conditions: [...(request.status?.conditions ?? []), failure(action.message, clock.wallMs())] };
    await target.updateStatus({ ...request, status });
  };
  return {
    watches: [watching(requests, (r, { kind }) => (kind === "delete" ? undefined : [r.metadata.name]))],
    reconcile: async (key) => {
      const request = requests.lister.get(key);
      if (request === undefined) return undefined;
      if (waits(request)) await sign(request);
      const left = leftMs(request, clock.wallMs());
      if (left > 0) return left;
      await target.delete(key, { preconditions: { uid: request.metadata.uid } }).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      });
      return undefined;
    },
  };
}

const failure = (message: string, nowMs: number) => ({
  type: "Failed",
  status: "True",
  reason: "SignerValidationFailure",
  message,
  lastUpdateTime: timeText(nowMs),
  lastTransitionTime: null,
});
