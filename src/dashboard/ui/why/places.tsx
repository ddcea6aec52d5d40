import { REFRESH_MS, useJson } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { commandFor } from "../shell/about.ts";
import { closestFittingNode, listRemedies, type NodeResult, type PluginRefusal } from "./advice.ts";

/** As `trimast why --json` prints it. */
interface Explanation {
  readonly node: string;
  readonly message: string;
  readonly caveat?: string;
  readonly isNodeMissing?: boolean;
  readonly everywhere?: PluginRefusal;
  readonly nodes: readonly NodeResult[];
}

/** What each plugin of the scheduler says of each node. */
export function PodPlaces({ pod }: { readonly pod: string }) {
  const [name = "", namespace = "default"] = pod.split("/").reverse();
  const [read] = useJson<Explanation>(`/trimast/why?${new URLSearchParams({ namespace, pod: name })}`, { refreshMs: REFRESH_MS.slow });
  return <Reading read={read}>{(value) => <Verdicts pod={pod} value={value} />}</Reading>;
}

function Verdicts({ pod, value }: { readonly pod: string; readonly value: Explanation }) {
  return (
    <>
      <h3>
        {pod} {value.node === "" || value.isNodeMissing ? "has no node" : `is on ${value.node}`}
      </h3>
      {value.caveat !== undefined && <p class="notice">Note: {value.caveat}.</p>}
      {value.node === "" && (value.caveat === undefined || value.nodes.length > 0) && <Advice {...value} />}
      {value.nodes.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Node</th>
              <th>Verdict</th>
            </tr>
          </thead>
          <tbody>
            {value.nodes.map((n) => (
              <tr key={n.node} class={n.node === value.node ? "chosen" : ""}>
                <th scope="row">{n.node}</th>
                <td class="verdict">
                  {n.refusals.length === 0 && (
                    <>
                      <b class="good">fits</b>, score {n.total}{" "}
                      <span class="faint">{n.scores.map((s) => `${s.plugin} ${s.score}`).join(", ")}</span>
                    </>
                  )}
                  {n.refusals.map((refusal) => (
                    <Refusal key={refusal.plugin} {...refusal} />
                  ))}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {value.message !== "" && <p class="faint">The pod's condition says: {value.message}</p>}
    </>
  );
}

function Refusal({ plugin, reasons, shortages = [] }: PluginRefusal) {
  const lines = shortages.length > 0 ? shortages : reasons.map((reason) => ({ reason, text: "" }));
  return (
    <>
      {lines.map(({ reason, text }) => (
        <div key={reason}>
          <b class="bad">{reason}</b>
          {text !== "" && `: ${text}`} <span class="faint">({plugin})</span>
        </div>
      ))}
    </>
  );
}

function Advice({ everywhere, nodes }: Explanation) {
  const { node = "", refusals = everywhere ? [everywhere] : [] } = closestFittingNode(nodes) ?? {};
  if (refusals.length === 0)
    return (
      <p class="notice">
        {node === "" ? `The cluster has no node: ${commandFor("node add", "--hollow", "1")}` : `It fits on ${node} now.`}
      </p>
    );
  return (
    <div class="notice">
      <b>{everywhere ? `No node will do: ${everywhere.reasons.join(", ")}.` : `${node} comes closest. What would help:`}</b>
      <ul>
        {listRemedies(refusals, node).map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ul>
    </div>
  );
}
