import { encodeJson } from "../../../../lib/base/json/index.ts";
import { fetchApi } from "../../api.ts";
import { type Kind, pathOf } from "../../parts/kinds.ts";
import { showNotice } from "../../parts/notices.tsx";
import type { Right } from "../../parts/rights.ts";
import type { KubeObject } from "../object.ts";
import { drain } from "./drain.ts";

/** Something that can be done with one press. */
export interface Deed {
  readonly text: string;
  readonly about: string;
  readonly right: Right;
  /** With this, it needs a second press. */
  readonly warning?: string;
  /** Says what was done. */
  readonly run: () => Promise<string>;
}

const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";
const TEMPLATE_HASH = "pod-template-hash";
const ROLLED = new Set(["deployments.apps", "statefulsets.apps", "daemonsets.apps"]);

export const patch = (path: string, change: object): Promise<Response> =>
  fetchApi(path, { method: "PATCH", type: "application/merge-patch+json", body: encodeJson(change) });

export function deedsOf(kind: Kind, object: KubeObject): readonly Deed[] {
  if (ROLLED.has(kind.id)) return [restart(kind, object)];
  if (kind.id === "nodes") return [cordon(kind, object), drained(kind, object)];
  if (kind.id === "replicasets.apps") return rollBack(object);
  if (kind.id === "jobs.batch") return [suspend(kind, object)];
  return kind.id === "cronjobs.batch" ? [runNow(kind, object), suspend(kind, object)] : [];
}

/** One change of the object itself. */
function changed(kind: Kind, { metadata }: KubeObject, change: () => object, done: string): Pick<Deed, "right" | "run"> {
  const { name, namespace = "" } = metadata;
  return {
    right: { verb: "patch", group: kind.group, resource: kind.plural, name, ...(namespace && { namespace }) },
    run: async () => {
      await patch(pathOf(kind, namespace, name), change());
      return `${name} ${done}`;
    },
  };
}
function restart(kind: Kind, object: KubeObject): Deed {
  const change = (): object => ({ spec: { template: { metadata: { annotations: { [RESTARTED_AT]: new Date().toISOString() } } } } });
  return { text: "Restart", about: "replaces its pods, a few at a time", ...changed(kind, object, change, "replaces its pods") };
}
function cordon(kind: Kind, object: KubeObject): Deed {
  const isOff = object.spec?.["unschedulable"] === true;
  const deed = changed(
    kind,
    object,
    () => ({ spec: { unschedulable: isOff ? null : true } }),
    isOff ? "takes new pods" : "takes no new pods",
  );
  return isOff
    ? { text: "Uncordon", about: "lets new pods come here", ...deed }
    : { text: "Cordon", about: "keeps new pods away", ...deed };
}
function drained(kind: Kind, object: KubeObject): Deed {
  const { name } = object.metadata;
  return {
    text: "Drain",
    about: "keeps new pods away and moves its own elsewhere; what they keep on this node alone is lost",
    warning: `This evicts the pods of ${name}, and what they keep on that node alone is lost.`,
    right: { verb: "create", group: "", resource: "pods", subresource: "eviction" },
    run: async () => {
      await patch(pathOf(kind, "", name), { spec: { unschedulable: true } });
      showNotice(`${name} takes no new pods, and its own leave`);
      return drain(name);
    },
  };
}
function suspend(kind: Kind, object: KubeObject): Deed {
  const isOff = object.spec?.["suspend"] === true;
  const deed = changed(kind, object, () => ({ spec: { suspend: !isOff } }), isOff ? "goes on" : "is suspended");
  return isOff ? { text: "Resume", about: "goes on", ...deed } : { text: "Suspend", about: "begins nothing new", ...deed };
}

/** As `kubectl create job --from` does it. */
function runNow({ group, version, kind }: Kind, { metadata, spec }: KubeObject): Deed {
  const { name, namespace = "", uid } = metadata;
  const template = spec?.["jobTemplate"] as { readonly metadata?: { readonly annotations?: object }; readonly spec?: object } | undefined;
  return {
    text: "Run now",
    about: "makes a job of it at once",
    right: { verb: "create", group: "batch", resource: "jobs", namespace },
    run: async () => {
      const job = `${name.slice(0, 40)}-${Date.now().toString(36)}`;
      const owner = { apiVersion: `${group}/${version}`, kind, name, uid, controller: true };
      const annotations = { "cronjob.kubernetes.io/instantiate": "manual", ...template?.metadata?.annotations };
      const body = { ...template, metadata: { ...template?.metadata, name: job, annotations, ownerReferences: [owner] } };
      await fetchApi(`/apis/batch/v1/namespaces/${namespace}/jobs`, { method: "POST", body: encodeJson(body) });
      return `Job ${job} has begun`;
    },
  };
}

/** An old ReplicaSet has the template of an earlier revision: its Deployment takes it again, as `kubectl rollout undo` does it. */
function rollBack({ metadata, spec }: KubeObject): readonly Deed[] {
  const { namespace = "", ownerReferences = [] } = metadata;
  const owner = ownerReferences.find(({ kind }) => kind === "Deployment");
  const template = spec?.["template"] as { readonly metadata?: { readonly labels?: Readonly<Record<string, string>> } } | undefined;
  if (owner === undefined || template === undefined || spec?.["replicas"] !== 0) return [];
  const { [TEMPLATE_HASH]: _, ...labels } = template.metadata?.labels ?? {};
  const value = { ...template, metadata: { ...template.metadata, labels } };
  return [
    {
      text: "Roll back to this",
      about: `gives ${owner.name} this template again`,
      right: { verb: "patch", group: "apps", resource: "deployments", namespace, name: owner.name },
      run: async () => {
        const body = encodeJson([{ op: "replace", path: "/spec/template", value }]);
        await fetchApi(`/apis/apps/v1/namespaces/${namespace}/deployments/${owner.name}`, {
          method: "PATCH",
          type: "application/json-patch+json",
          body,
        });
        return `${owner.name} rolls back`;
      },
    },
  ];
}
