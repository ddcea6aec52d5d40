import { findLiveSupervisor, processState } from "../directory/index.ts";
import { advise, type ClusterKind } from "../settings/index.ts";
import type { ClusterProblem, ClusterView, MemberView } from "./view.ts";

const namesOf = (members: readonly MemberView[]): readonly string[] => members.map(({ name }) => name);

export const servesApi = ({ file }: ClusterView): boolean => file.spec.masters.some(({ apiUrl }) => apiUrl !== undefined);

/** Returns what keeps clients from the API although its masters run. */
export function findApiProblems(view: ClusterView, kind: ClusterKind): readonly ClusterProblem[] {
  const unknown = { what: "the API was not tried, so its state is unknown", fix: "make ca.crt, admin.crt and admin.key in pki/ readable" };
  const silent = (view.api?.silentMasters ?? []).map((name) => ({
    what: `the API of ${name} does not respond, although its store does`,
    fix: `if that lasts: ${advise("needsRestart", kind, { name })}`,
  }));
  const causes = [...(kind === "up" ? findMastersWithoutSocket(view) : []), ...silent];
  return [...causes, ...findAddressProblems(view, kind, causes[0]), ...(view.isApiUnknown ? [unknown] : [])];
}

/** A master gets the shared socket only at its start, from the supervisor. A new supervisor needs a master that has it and is not paused. */
function findMastersWithoutSocket({ members, file }: ClusterView): readonly ClusterProblem[] {
  const names = namesOf(members.filter(({ status }) => status?.lacksSharedSocket === true));
  if (names.length === 0) return [];
  const paused = namesOf(members.filter(({ state }) => state === "paused"));
  const resume = paused.length === 0 ? "" : `trimast resume ${paused.join(" ")}, then `;
  const oneAtATime = names.map((name) => `trimast restart ${name}`).join(", then ");
  // A foreground `up` binds the address again only when all of its masters have ended.
  const restart = findLiveSupervisor(file) === undefined ? oneAtATime : "trimast restart";
  return [
    { what: `${names.join(", ")} started without the socket of ${file.spec.front}, which another process held`, fix: resume + restart },
  ];
}

/** A paused supervisor cannot close the shared socket when the last master ends. */
export function findSupervisorProblems({ file: { detachedSupervisor, spec } }: ClusterView): readonly ClusterProblem[] {
  if (detachedSupervisor === undefined || processState(detachedSupervisor) !== "paused") return [];
  const what = `the supervisor (pid ${detachedSupervisor.pid}) is paused: while no master runs, clients of ${spec.front} hang`;
  return [{ what, fix: "trimast start --all" }];
}

const ADDRESS_FAULTS = { unready: "is not ready", silent: "does not respond", unreachable: "is unreachable" } as const;

function findAddressProblems({ api }: ClusterView, kind: ClusterKind, cause: ClusterProblem | undefined): readonly ClusterProblem[] {
  if (api === undefined || api.state === "ready") return [];
  const mayBeStarting = kind === "up" || api.state === "unready" || api.unreadyMasters.length > 0;
  const fix = mayBeStarting
    ? "trimast wait --for ready; if that fails, see the masters' logs"
    : "check that this address leads from here to a running master";
  return [
    {
      what: `the API ${ADDRESS_FAULTS[api.state]} at ${api.url}, the kubeconfig's address${api.error === undefined ? "" : `: ${api.error}`}`,
      fix: cause?.fix ?? fix,
    },
  ];
}
