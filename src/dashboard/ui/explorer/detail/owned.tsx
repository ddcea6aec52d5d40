import { useEffect, useState } from "preact/hooks";
import { fetchJson } from "../../api.js";
import { type Kind, kinds, pathOf } from "../../parts/kinds.js";
import { type Listed, withQuery } from "../../parts/live.js";
import { linkToObject } from "../address.js";
import { isCustom } from "../menu.js";
import { type Metadata, podsOf, type Selection } from "../object.js";
import type { TabProps } from "./pane.jsx";
import { Related } from "./related.jsx";

/** What an object owns or stands for: live tables where a selector says it, else a look through the kinds of its namespace. */
export function Owned({ kind, object }: TabProps) {
  const { namespace = "" } = object.metadata;
  const related = relatedTo(kind, object);
  if (kind.id === "pods") return null;
  if (related.length === 0) return isCustom(kind) ? <Searched kind={kind} object={object} /> : null;
  return (
    <>
      {related.map(({ id, selection, owner }) => {
        const of = kinds.value.find((k) => k.id === id);
        return of && <Related key={id} kind={of} namespace={namespace} selection={selection} owner={owner} />;
      })}
    </>
  );
}

interface RelatedKind {
  readonly id: string;
  readonly selection: Selection;
  readonly owner?: string | undefined;
}
function relatedTo(kind: Kind, object: TabProps["object"]): readonly RelatedKind[] {
  if (kind.id === "nodes") return [{ id: "pods", selection: { fieldSelector: `spec.nodeName=${object.metadata.name}` } }];
  if (kind.id === "cronjobs.batch") return [{ id: "jobs.batch", selection: {}, owner: object.metadata.uid }];
  const selection = podsOf(kind, object);
  if (selection === undefined) return [];
  const pods = { id: "pods", selection };
  if (kind.id === "deployments.apps") return [{ id: "replicasets.apps", selection }, pods];
  if (kind.id !== "services") return [pods];
  const slices = { labelSelector: `kubernetes.io/service-name=${object.metadata.name}` };
  return [pods, { id: "endpointslices.discovery.k8s.io", selection: slices }];
}

const METADATA = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
/** Of each kind: a look must not cost what a list of everything does. */
const LOOKED_AT_MAX = 500;
const AT_ONCE = 4;
interface MetadataList extends Listed {
  readonly items?: readonly { readonly metadata: Metadata }[];
}
interface Found {
  readonly kind: Kind;
  readonly metadata: Metadata;
}

/** Any controller may own anything: only the owner references say it. */
function Searched({ object: { metadata } }: TabProps) {
  const { uid = "", namespace = "" } = metadata;
  const [found, find] = useState<readonly Found[]>([]);
  const [isCut, cut] = useState(false);
  useEffect(() => {
    const looking = new AbortController();
    find([]);
    const rest = kinds.value.filter((kind) => kind.isNamespaced && !kind.id.startsWith("events"));
    const look = async (): Promise<void> => {
      for (let kind = rest.pop(); kind !== undefined && !looking.signal.aborted; kind = rest.pop()) {
        const url = withQuery(pathOf(kind, namespace), { limit: String(LOOKED_AT_MAX), pretty: "false" });
        const { items = [], metadata: list } = await fetchJson<MetadataList>(url, { accept: METADATA, signal: looking.signal }).catch(
          (): MetadataList => ({}),
        );
        const of = kind;
        const owned = items
          .filter((item) => item.metadata.ownerReferences?.some((owner) => owner.uid === uid))
          .map((item) => ({ kind: of, ...item }));
        if (looking.signal.aborted) return;
        if (owned.length > 0) find((old) => [...old, ...owned]);
        if (list?.continue) cut(true);
      }
    };
    // Where objects of the cluster own something, it may be anywhere.
    if (namespace !== "" && uid !== "") for (let i = 0; i < AT_ONCE; i++) void look();
    return () => looking.abort();
  }, [uid, namespace]);
  if (found.length === 0) return null;
  return (
    <section aria-label="What it owns">
      <h3>What it owns</h3>
      <ul>
        {found.map(({ kind, metadata: { name, uid: id } }) => (
          <li key={id}>
            <a href={linkToObject({ kind: kind.id, namespace, name })}>
              {kind.kind} {name}
            </a>
          </li>
        ))}
      </ul>
      {isCut && <p class="faint">Only the first {LOOKED_AT_MAX} objects of each kind were looked at.</p>}
    </section>
  );
}
