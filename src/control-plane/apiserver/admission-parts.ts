import { internalError } from "../../kube/meta/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import type { AdmissionSettings, AsksImages, AsksRight, AsksSigners } from "./admission/index.ts";
import type { ManifestDirectory } from "./admission/manifests/index.ts";
import { Reviewer } from "./authorization/index.ts";
import { type ApiRequest, type ApiResponse, type Authorizer, decide, systemRequest } from "./chain/index.ts";
import type { NamedCredentials, ServerAt } from "./webhooks/index.ts";

/** Which admission plugins run, how, and where the server is that is asked about images. */
export interface Admission {
  readonly settings: AdmissionSettings;
  readonly images?: ServerAt | undefined;
  readonly manifests?: readonly ManifestDirectory[] | undefined;
  /** With what webhooks are asked. */
  readonly webhooks?: { readonly mutating?: NamedCredentials; readonly validating?: NamedCredentials } | undefined;
}
interface ServerParts {
  readonly clock: Clock;
  readonly admission?: Admission | undefined;
  readonly authorizers: readonly Authorizer[];
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
}
/** Kubernetes gives an image policy's server no limit of its own; a request has a minute. */
const REVIEW_MS_MAX = 30_000;
const FAILURE_MIN = 400;
const EXISTS = 409;

/** What plugins need of the server around them. */
export function admissionParts({ clock, admission, authorizers, send }: ServerParts) {
  const mayDo: AsksRight = async (right) => {
    const { kind, reason } = await decide(authorizers, { ...right, isResource: true, path: "" });
    return { isAllowed: kind === "allow", reason };
  };
  const mayUseSigner: AsksSigners = async ({ user, work }, verb, name) => {
    const signers = { group: "certificates.k8s.io", version: "*", resource: "signers", subresource: "", namespace: "" };
    return (await mayDo({ ...signers, user, verb, name, work })).isAllowed;
  };
  const createNamespace = async (name: string): Promise<void> => {
    const body = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
    const { code } = await send(systemRequest({ method: "POST", url: "/api/v1/namespaces", type: "application/json", body }));
    if (code >= FAILURE_MIN && code !== EXISTS) throw internalError(`namespace ${name} cannot be created: answered ${code}`);
  };
  const settings = admission?.settings;
  return {
    settings,
    mayDo,
    mayUseSigner,
    createNamespace,
    askImages: imageAsker(admission, clock),
    monotonicMs: () => clock.monotonicMs(),
  };
}
function imageAsker(admission: Admission | undefined, clock: Clock): AsksImages | undefined {
  const { images, settings } = admission ?? {};
  if (images === undefined || settings?.imagePolicy === undefined) return undefined;
  const reviewer = new Reviewer(images);
  const patience = { timeoutMs: REVIEW_MS_MAX, clock, pauseMs: settings.imagePolicy.retryMs };
  return (review, isWanted) => reviewer.reviewAgain(review, { ...patience, isWanted });
}
