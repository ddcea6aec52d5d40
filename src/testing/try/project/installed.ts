// `trimast try --for DEPLOYMENT` runs the controller under test locally in place of that Deployment's pods, and `--as`
// gives it a service account. This file finds those objects in a snapshot of the cluster after the user's setup.
import type { Snapshot } from "../../../faults/search/index.ts";
import type { Container, Deployment, Pod, Service, ServiceAccount } from "../../../kube/api/index.ts";
import { assertDefined, parseJson } from "../../../lib/base/index.ts";
import { type Scenario, SearchAbortedError } from "../types.ts";

export interface Account {
  readonly namespace: string;
  readonly name: string;
}

/** The pod and container that the local controller process replaces. */
export interface Workload {
  readonly pod: Pod;
  readonly container: Container;
  /** The value of `automountServiceAccountToken` in the ServiceAccount object (not in the pod). */
  readonly accountAutomountsToken?: boolean | undefined;
}

export interface InstalledObjects {
  readonly account?: Account | undefined;
  readonly workload?: Workload | undefined;
}

export const listObjects = <T>(snapshot: Snapshot, resource: string, namespace?: string): readonly T[] =>
  [...snapshot.values()]
    .filter((item) => item.resource === resource && (namespace === undefined || item.name.startsWith(`${namespace}/`)))
    .map(({ text }) => parseJson(text) as T);

/** Finds the object called NAME or NAMESPACE/NAME. If there is not exactly one, it throws an error about the command-line `flag`. */
function findOne<T extends Deployment | ServiceAccount>(snapshot: Snapshot, resource: string, name: string, flag: string): T {
  const all = listObjects<T>(snapshot, resource);
  const qualifyName = ({ metadata }: T): string => `${metadata.namespace}/${metadata.name}`;
  const matches = all.filter((one) => one.metadata.name === name || qualifyName(one) === name);
  if (matches.length > 1)
    throw new SearchAbortedError(
      "invalid input",
      `${flag}: several ${resource} are named ${name}`,
      `name one of ${matches.map(qualifyName).join(", ")}`,
    );
  if (matches[0] !== undefined) return matches[0];
  const candidates = all.map(qualifyName).filter((qualifiedName) => !qualifiedName.startsWith("kube-"));
  const fix = `install it with --setup${candidates.length > 0 ? `, or name one of ${candidates.join(", ")}` : ""}`;
  throw new SearchAbortedError("invalid input", `${flag}: after the setup, ${name} is not among the ${resource}`, fix);
}

const matchesSelector = (selector: Readonly<Record<string, string>> | undefined, { metadata }: Pod): boolean =>
  Object.keys(selector ?? {}).length > 0 && Object.entries(selector ?? {}).every(([key, value]) => metadata.labels?.[key] === value);

function toWorkload({ metadata, spec: { template } }: Deployment, snapshot: Snapshot): Workload {
  const { name, namespace, uid } = metadata;
  // Controllers look up their own pod, so use the name of the Deployment's pod on a simulated node, if there is one.
  const simulatedPod = listObjects<Pod>(snapshot, "pods", namespace).find((one) => matchesSelector(template.metadata?.labels, one));
  const pod = {
    ...template,
    metadata: simulatedPod?.metadata ?? { ...template.metadata, name, namespace, uid },
    spec: { ...template.spec, nodeName: simulatedPod?.spec.nodeName },
  } as Pod;
  const { containers } = pod.spec;
  // Kubebuilder projects name the controller's container "manager".
  const mainContainerName = pod.metadata.annotations?.["kubectl.kubernetes.io/default-container"] ?? "manager";
  return {
    pod,
    container: assertDefined(containers.find((one) => one.name === mainContainerName) ?? containers[0], "a pod has a container"),
  };
}

const getPodAccountName = ({ metadata, spec }: Pod): string => `${metadata.namespace}/${spec.serviceAccountName || "default"}`;

/** Throws SearchAbortedError if the Deployment or the service account cannot be resolved. */
export function findWorkloadAndAccount(
  { deployment, account }: Pick<Scenario, "deployment" | "account">,
  snapshot: Snapshot,
): InstalledObjects {
  const workload = deployment === undefined ? undefined : toWorkload(findOne(snapshot, "deployments.apps", deployment, "--for"), snapshot);
  const qualifiedName = account ?? (workload && getPodAccountName(workload.pod));
  if (qualifiedName === undefined) return {};

  // Do not look up the default service account, which does not exist if the cluster's built-in controllers are off.
  if (qualifiedName.endsWith("/default"))
    return { workload, account: { namespace: qualifiedName.slice(0, qualifiedName.indexOf("/")), name: "default" } };

  const serviceAccount = findOne<ServiceAccount>(snapshot, "serviceaccounts", qualifiedName, account === undefined ? "--for" : "--as");
  const { namespace = "", name } = serviceAccount.metadata;
  return {
    workload: workload && { ...workload, accountAutomountsToken: serviceAccount.automountServiceAccountToken },
    account: { namespace, name },
  };
}

export const findServices = ({ pod }: Workload, snapshot: Snapshot): readonly Service[] =>
  listObjects<Service>(snapshot, "services", pod.metadata.namespace).filter(({ spec }) => matchesSelector(spec.selector, pod));

/** Returns the controller's port that a Service port targets, or undefined if the Service routes elsewhere. */
export function findTargetPort(
  workload: Workload,
  snapshot: Snapshot,
  servicePort: { readonly namespace: string; readonly name: string; readonly port: number },
): number | undefined {
  const service = findServices(workload, snapshot).find(
    ({ metadata }) => metadata.namespace === servicePort.namespace && metadata.name === servicePort.name,
  );
  const target = service?.spec.ports?.find(({ port }) => port === servicePort.port)?.targetPort;
  return typeof target === "string" ? workload.container.ports?.find(({ name }) => name === target)?.containerPort : target;
}
