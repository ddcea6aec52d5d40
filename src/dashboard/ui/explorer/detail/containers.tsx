import { pluralize } from "../../parts/text.ts";
import type { ContainerStatus, Pod } from "../object.ts";
import { toneOf } from "../tone.ts";

/** What each container runs, and how it does. */
export function Containers({ pod: { spec, status } }: { readonly pod: Pod }) {
  const statuses = new Map([...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].map((s) => [s.name, s]));
  const rows = [
    ...(spec?.initContainers ?? []).map((c) => ({ ...c, isInit: true })),
    ...(spec?.containers ?? []).map((c) => ({ ...c, isInit: false })),
  ];
  return (
    <section aria-label="Containers">
      <h3>Containers</h3>
      <ul class="conditions">
        {rows.map(({ name, image, ports = [], isInit }) => {
          const now = statuses.get(name);
          const { text, why } = stateOf(now);
          return (
            <li key={name}>
              <b>{name}</b>
              {isInit && " (before the others)"} <span class={toneOf("State", text)}>{text}</span> <code>{image}</code>
              {ports.length > 0 && <span class="faint"> ports {ports.map((p) => p.containerPort).join(", ")}</span>}
              {(now?.restartCount ?? 0) > 0 && <span class="warn"> {pluralize(now?.restartCount ?? 0, "restart")}</span>}
              {why !== "" && <span class="faint"> {why}</span>}
            </li>
          );
        })}
      </ul>
    </section>
  );
}

function stateOf(status: ContainerStatus | undefined): { readonly text: string; readonly why: string } {
  const [state, about] = Object.entries(status?.state ?? {})[0] ?? ["waiting", {}];
  const last = Object.values(status?.lastState ?? {})[0];
  const ended =
    last?.reason === undefined ? "" : `before: ${last.reason}${last.exitCode === undefined ? "" : `, exit code ${last.exitCode}`}`;
  const text = about.reason ?? (state === "running" ? "Running" : state === "terminated" ? "Terminated" : "Pending");
  return { text, why: [about.message ?? "", ended].filter(Boolean).join("; ") };
}
