import { fetchJson } from "../../api.ts";
import { readEachKind } from "../../parts/each-kind.ts";
import { type Kind, kinds, pathOf } from "../../parts/kinds.ts";
import { type Listed, withQuery } from "../../parts/live.ts";
import { known, REFRESH_MS, readValue, useRead } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { linkToObject } from "../address.ts";
import { isCustom } from "../menu.ts";
import { type Metadata, podsOf, type Selection } from "../object.ts";
import type { TabProps } from "./pane.tsx";
import { Related } from "./related.tsx";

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
  const [read] = useRead<readonly Found[]>(
    uid,
    async (signal) => {
      // Where objects of the cluster own something, it may be anywhere.
      if (namespace === "" || uid === "") return known([]);
      const candidates = kinds.value.filter((kind) => kind.isNamespaced && !kind.id.startsWith("events"));
      return readEachKind(candidates, async (kind) => {
        const url = withQuery(pathOf(kind, namespace), { limit: String(LOOKED_AT_MAX), pretty: "false" });
        const { items = [], metadata: list } = await fetchJson<MetadataList>(url, { accept: METADATA, signal });
        const owned = items.filter((item) => item.metadata.ownerReferences?.some((owner) => owner.uid === uid));
        return { items: owned.map((item) => ({ kind, metadata: item.metadata })), isCut: Boolean(list?.continue) };
      });
    },
    REFRESH_MS.costly,
  );
  const found = readValue(read) ?? [];
  if (found.length === 0 && (read.kind === "known" || read.kind === "loading")) return null;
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
      <Reading read={read} />
    </section>
  );
}
