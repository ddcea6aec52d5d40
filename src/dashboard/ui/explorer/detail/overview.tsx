import { useEffect, useMemo } from "preact/hooks";
import { Command } from "../../parts/copy.tsx";
import { HOLLOW_LABEL, HollowNotice } from "../../parts/hollow.tsx";
import { groupOf, type Kind, kindNamed, kinds, pathOf } from "../../parts/kinds.ts";
import { fieldIs } from "../../parts/live.ts";
import { readValue } from "../../parts/read.ts";
import { linkTo } from "../../route.ts";
import { commandFor } from "../../shell/about.ts";
import { linkToObject, linkToSelected } from "../address.ts";
import { Age } from "../list/ages.tsx";
import { LiveTable, NO_TABLE } from "../list/rows.ts";
import type { KubeObject, Pod } from "../object.ts";
import { toneOf } from "../tone.ts";
import { Containers } from "./containers.tsx";
import { Data } from "./data.tsx";
import { Owned } from "./owned.tsx";
import type { TabProps } from "./pane.tsx";
import { Related } from "./related.tsx";
import { Usage } from "./usage.tsx";

/** The whole object once more, values of secrets too. */
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
const CONDITIONS_MAX = 50;
const VALUE_CHARS_MAX = 200;

export function Overview({ kind, object }: TabProps) {
  const { metadata } = object;
  return (
    <div class="overview">
      {kind.id === "pods" && <PodNote pod={object as Pod} />}
      {kind.id === "nodes" && metadata.labels?.[HOLLOW_LABEL] === "true" && (
        <HollowNotice>This node is simulated: its pods run nothing.</HollowNotice>
      )}
      <Facts kind={kind} object={object} />
      <Conditions object={object} />
      {kind.id === "pods" && <Containers pod={object as Pod} />}
      {(kind.id === "configmaps" || kind.id === "secrets") && <Data kind={kind} object={object} />}
      <Owned kind={kind} object={object} />
      <Events kind={kind} object={object} />
      <Forward kind={kind} object={object} />
      <Marks title="Annotations" marks={metadata.annotations ?? {}} />
    </div>
  );
}

/** Adds what the pod's status does not show: why it is pending, or that it is only simulated. */
function PodNote({ pod: { metadata, spec, status } }: { readonly pod: Pod }) {
  if (status?.containerStatuses?.some(({ imageID }) => imageID?.startsWith("hollow://")))
    return <HollowNotice>Its node is simulated: no container runs, and its status says nothing about its command.</HollowNotice>;
  if (spec?.nodeName || status?.phase !== "Pending") return null;
  return (
    <p class="notice">
      It waits for a node. <a href={`${linkTo("why")}?pod=${metadata.namespace}/${metadata.name}`}>See why, and what would help</a>
    </p>
  );
}

/** The server's columns for this kind, all of them, then what every object has. */
function Facts({ kind, object }: TabProps) {
  const { metadata } = object;
  const { name, namespace = "", labels = {}, ownerReferences = [], creationTimestamp = "" } = metadata;
  const table = useMemo(
    () => new LiveTable(pathOf(kind, namespace), { fieldSelector: fieldIs("metadata.name", name) }),
    [kind, namespace, name],
  );
  useEffect(() => () => table.close(), [table]);
  const { columns, rows } = readValue(table.shown.value) ?? NO_TABLE;
  const cells = rows[0]?.cells ?? [];
  return (
    <dl class="facts">
      {columns.map((column, at) => {
        const text = cells[at] ?? "";
        return at === 0 || column.name === "Age" || text === "" || text === "<none>" ? null : (
          <Fact key={column.name} name={column.name}>
            <span class={toneOf(column.name, text)}>{text}</span>
          </Fact>
        );
      })}
      {(kind.id === "pods" || kind.id === "nodes") && <Usage kind={kind} object={object} />}
      {creationTimestamp !== "" && (
        <Fact name="Created">
          <time dateTime={creationTimestamp}>
            {new Date(creationTimestamp).toLocaleString()} (<Age startMs={Date.parse(creationTimestamp)} /> ago)
          </time>
        </Fact>
      )}
      {ownerReferences.length > 0 && (
        <Fact name="Owned by">
          {ownerReferences.map((owner) => {
            const of = kindNamed(groupOf(owner.apiVersion), owner.kind);
            const text = `${owner.kind} ${owner.name}`;
            const href = of && linkToObject({ kind: of.id, namespace: of.isNamespaced ? namespace : "", name: owner.name });
            return href === undefined ? (
              text
            ) : (
              <a key={owner.uid} href={href}>
                {text}
              </a>
            );
          })}
        </Fact>
      )}
      {Object.keys(labels).length > 0 && (
        <Fact name="Labels">
          {Object.entries(labels).map(([key, value]) => (
            <a key={key} class="mark" title="All that have it" href={linkToSelected(kind.id, namespace, `${key}=${value}`)}>
              {key}={value}
            </a>
          ))}
        </Fact>
      )}
    </dl>
  );
}
function Fact({ name, children }: { readonly name: string; readonly children: preact.ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

interface Condition {
  readonly type?: string;
  readonly status?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}
function Conditions({ object: { status } }: { readonly object: KubeObject }) {
  const conditions = status?.["conditions"];
  if (!Array.isArray(conditions) || conditions.length === 0) return null;
  return (
    <section aria-label="Conditions">
      <h3>Conditions{conditions.length > CONDITIONS_MAX && `, the first ${CONDITIONS_MAX}`}</h3>
      <ul class="conditions">
        {(conditions as readonly Condition[]).slice(0, CONDITIONS_MAX).map((c) => (
          <li key={c.type}>
            <b>{c.type}</b> <span class={c.status === "Unknown" ? "warn" : ""}>{c.status}</span>{" "}
            {c.lastTransitionTime && (
              <time class="faint">
                <Age startMs={Date.parse(c.lastTransitionTime)} />
              </time>
            )}
            {(c.reason || c.message) && (
              <span class="faint">
                {" "}
                {c.reason}
                {c.reason && c.message ? ": " : ""}
                {c.message}
              </span>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

function Events({ kind, object: { metadata } }: TabProps) {
  const events = kinds.value.find(({ id }) => id === "events");
  if (events === undefined) return null;
  const fieldSelector = `involvedObject.kind=${kind.kind},${fieldIs("involvedObject.name", metadata.name)}`;
  return (
    <Related
      title="Events"
      kind={events}
      namespace={metadata.namespace ?? ""}
      selection={{ fieldSelector }}
      without={["Object"]}
      order="Last Seen"
    />
  );
}

const FORWARDED: Readonly<Record<string, string>> = {
  pods: "pod",
  services: "service",
  "deployments.apps": "deployment",
  "statefulsets.apps": "statefulset",
};

/** A browser cannot open a port of this machine, so the command does. */
function Forward({ kind, object }: TabProps) {
  const port = firstPort(kind, object);
  const word = FORWARDED[kind.id];
  if (word === undefined || port === undefined) return null;
  const { name, namespace = "default" } = object.metadata;
  return (
    <section aria-label="Reach it from here">
      <h3>Reach it from here</h3>
      <Command
        text={commandFor("kubectl", "port-forward", "-n", namespace, `${word}/${name}`, `${port < 1024 ? 8000 + port : port}:${port}`)}
      />
    </section>
  );
}
function firstPort({ id }: Kind, { spec }: KubeObject): number | undefined {
  if (id === "services") return (spec?.["ports"] as readonly { readonly port: number }[] | undefined)?.[0]?.port;
  const pod = (id === "pods" ? spec : (spec?.["template"] as { readonly spec?: unknown } | undefined)?.spec) as Pod["spec"];
  return pod?.containers?.flatMap(({ ports = [] }) => ports)[0]?.containerPort;
}

function Marks({ title, marks }: { readonly title: string; readonly marks: Readonly<Record<string, string>> }) {
  const entries = Object.entries(marks).filter(([key]) => key !== LAST_APPLIED);
  if (entries.length === 0) return null;
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <dl class="marks">
        {entries.map(([key, value]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{value.length > VALUE_CHARS_MAX ? `${value.slice(0, VALUE_CHARS_MAX)}…` : value}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
