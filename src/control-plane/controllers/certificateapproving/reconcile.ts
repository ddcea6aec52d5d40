import {
  type CertificateSigningRequest,
  type EndpointSlice,
  type Node,
  RESOURCES,
  type Service,
  type ServiceCIDR,
} from "../../../kube/api/index.ts";
import { isForbidden } from "../../../kube/client/index.ts";
import {
  type CertificateAsk,
  type ControllerContext,
  type ControllerDefinition,
  type RunningController,
  watching,
} from "../framework/types.ts";
import { bindName, parseNodeCertRequest } from "./binding.ts";
import { isOpen, isServing, type Permission, permissionsOf, servingApproval } from "./plan.ts";

/** The permission may be granted after the request was created. Kubernetes asks again after 0.2 s, with growing pauses of up to 1,000 s. */
const ASK_AGAIN_MS = 30_000;
/** A node's addresses may be written after its request. */
const LOOK_AGAIN_MS = 5_000;
const REVIEWS = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

type Decision = Readonly<Record<"type" | "reason" | "message", string>>;
const approval = (message: string): Decision => ({ type: "Approved", reason: "AutoApproved", message });
const denial = (message: string): Decision => ({ type: "Denied", reason: "NodeNameNotOwned", message });

/** Approves kubelets' CSRs: client certificates if the user is authorized and owns the name, and serving certificates for a node's own addresses. */
export const certificateApprovingRow: ControllerDefinition = {
  name: "certificatesigningrequest-approving",
  account: "certificate-controller",
  workers: 5,
  reads: [RESOURCES.certificateSigningRequests, RESOURCES.nodes, RESOURCES.services, RESOURCES.serviceCidrs, RESOURCES.endpointSlices],
  create,
};

function create({ informers, client, options }: ControllerContext): RunningController {
  const requests = informers.of<CertificateSigningRequest>(RESOURCES.certificateSigningRequests);
  const target = client.resource<CertificateSigningRequest>(RESOURCES.certificateSigningRequests);
  const mayHave = async ({ spec }: CertificateSigningRequest, { subresource }: Permission): Promise<boolean> => {
    const { username: user, uid, groups, extra } = spec;
    const resourceAttributes = { group: "certificates.k8s.io", resource: "certificatesigningrequests", verb: "create", version: "*" };
    const review = { spec: { user, uid, groups, extra, resourceAttributes: { ...resourceAttributes, subresource } } };
    const { status } = await client.json<{ status: { allowed: boolean } }>({ method: "POST", path: REVIEWS, body: review });
    return status.allowed;
  };
  const decide = async (request: CertificateSigningRequest, decision: Decision): Promise<undefined> => {
    const status = { ...request.status, conditions: [...(request.status?.conditions ?? []), { ...decision, status: "True" }] };
    await target.subresource("PUT", request.metadata.name, "approval", { ...request, status });
  };
  const nodes = informers.of<Node>(RESOURCES.nodes).lister;
  const services = informers.of<Service>(RESOURCES.services).lister;
  const ranges = informers.of<ServiceCIDR>(RESOURCES.serviceCidrs).lister;
  const slices = informers.of<EndpointSlice>(RESOURCES.endpointSlices).lister;
  const masters = (): readonly string[] => [
    ...(slices.get("default/kubernetes")?.endpoints ?? []).flatMap(({ addresses }) => addresses),
    ...(options.masters?.().hosts ?? []),
  ];
  const approveServing = async (request: CertificateSigningRequest, asked: CertificateAsk): Promise<number | undefined> => {
    const serviceRanges = ranges.list().flatMap(({ spec }) => spec.cidrs ?? []);
    const message = servingApproval(request, asked, { nodes: nodes.list(), services: services.list(), serviceRanges, masters: masters() });
    if (message === undefined) return LOOK_AGAIN_MS;
    try {
      return await decide(request, approval(message));
    } catch (error) {
      // Clusters without the binding leave these requests to a person, as Kubernetes does.
      if (isForbidden(error)) return ASK_AGAIN_MS;
      throw error;
    }
  };
  return {
    watches: [watching(requests, (r) => (isOpen(r) ? [r.metadata.name] : undefined))],
    reconcile: async (key) => {
      const request = requests.lister.get(key);
      if (request === undefined || !isOpen(request)) return undefined;
      const asked = options.signer?.read(request.spec.request);
      if (asked === undefined) return undefined;
      if (isServing(request)) return approveServing(request, asked);
      const permissions = permissionsOf(request, asked);
      for (const permission of permissions) {
        if (!(await mayHave(request, permission))) continue;
        const verdict = await bindName(options.bindingClient ?? client, parseNodeCertRequest(request, asked), options);
        return decide(request, verdict.kind === "bind" ? approval(permission.message) : denial(verdict.why));
      }
      return permissions.length === 0 ? undefined : ASK_AGAIN_MS;
    },
  };
}
