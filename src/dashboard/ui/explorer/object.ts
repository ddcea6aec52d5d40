import { useEffect, useState } from "preact/hooks";
import { type Kind, pathOf } from "../parts/kinds.ts";
import { type Change, fieldIs, followList, type Listed } from "../parts/live.ts";
import { failedRead, known, LOADING, type Read, readValue } from "../parts/read.ts";

/** An object of any kind, as lists of the API have it: without its kind. */
export interface KubeObject extends Listed {
  readonly metadata: Metadata;
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: Readonly<Record<string, unknown>>;
}
export interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly Owner[];
  readonly finalizers?: readonly string[];
}
export interface Owner {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}
interface ObjectList extends Listed {
  readonly items?: readonly KubeObject[];
}

/** An object that is deleted while it is shown stays, as it was last. */
export interface Followed {
  readonly object: KubeObject;
  readonly isGone: boolean;
}

/** Returns the object as it is now, in a list that is empty if there is none. */
export function useObject(kind: Kind, namespace: string, name: string): Read<readonly Followed[]> {
  const [state, set] = useState<Read<readonly Followed[]>>(LOADING);
  useEffect(() => {
    set(LOADING);
    return followList<ObjectList, KubeObject>(
      pathOf(kind, namespace),
      { fieldSelector: fieldIs("metadata.name", name) },
      {
        listed: ({ items: [object] = [] }) =>
          set((old) => known(object ? [{ object, isGone: false }] : (readValue(old) ?? []).map((last) => ({ ...last, isGone: true })))),
        changed: (changes) => {
          const { type, object } = changes.at(-1) as Change<KubeObject>;
          set(known([{ object, isGone: type === "DELETED" }]));
        },
        failed: (error) => set((old) => failedRead(error, old)),
      },
    );
  }, [kind, namespace, name]);
  return state;
}

export interface Pod extends KubeObject {
  readonly spec?: {
    readonly nodeName?: string;
    readonly containers?: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly ephemeralContainers?: readonly Container[];
  };
  readonly status?: {
    readonly phase?: string;
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
  };
}
export interface Container {
  readonly name: string;
  readonly image?: string;
  readonly ports?: readonly { readonly containerPort: number; readonly protocol?: string; readonly name?: string }[];
}
export interface ContainerStatus {
  readonly name: string;
  readonly imageID?: string;
  readonly ready?: boolean;
  readonly restartCount?: number;
  readonly state?: Readonly<
    Record<string, { readonly reason?: string; readonly message?: string; readonly exitCode?: number; readonly startedAt?: string }>
  >;
  readonly lastState?: ContainerStatus["state"];
}

/** The pods that an object is, or stands for: undefined if it has none. */
export interface Selection {
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}
export function podsOf({ id }: Kind, { metadata, spec }: KubeObject): Selection | undefined {
  if (id === "pods") return { fieldSelector: `metadata.name=${metadata.name}` };
  const selector = spec?.["selector"] as LabelSelector | Readonly<Record<string, string>> | undefined;
  const isPlain = id === "services" || id === "replicationcontrollers";
  if (selector === undefined || (!isPlain && spec?.["template"] === undefined)) return undefined;
  const labelSelector = selectorText(isPlain ? { matchLabels: selector as Readonly<Record<string, string>> } : (selector as LabelSelector));
  return labelSelector === "" ? undefined : { labelSelector };
}

interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly { readonly key: string; readonly operator: string; readonly values?: readonly string[] }[];
}
function selectorText({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    if (operator === "Exists") return key;
    return operator === "DoesNotExist" ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(",")})`;
  });
  return [...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`), ...expressions].join(",");
}
