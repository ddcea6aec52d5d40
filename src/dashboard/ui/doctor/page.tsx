import type { About } from "../../server/feed/index.ts";
import { ActButton } from "../parts/act-button.tsx";
import { showNotice } from "../parts/notices.tsx";
import { REFRESH_MS, useJson } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { formatAge, shellQuote } from "../parts/text.ts";
import { saveReport } from "./report.ts";
import "./doctor.css";

const SOON_MS = 30 * 86_400_000;

/** What this cluster is made of, and one file for whoever looks for a fault in it. */
export function Page() {
  const [read] = useJson<About>("/trimast/about", { refreshMs: REFRESH_MS.slow });
  return (
    <div class="doctor">
      <h1>Doctor</h1>
      <Reading read={read}>{(about) => <Sections about={about} />}</Reading>
    </div>
  );
}

function Sections({ about }: { readonly about: About }) {
  const save = async (): Promise<void> => {
    const unreadable = await saveReport(about);
    if (unreadable.length > 0) showNotice(`The report is saved, but these parts could not be read: ${unreadable.join(", ")}`, "bad");
  };
  return (
    <>
      <section aria-label="Report">
        <h2>Report a fault</h2>
        <p>
          One file with the configuration, the masters, their last requests and the last changes of all objects. Values of secrets and
          config maps are left out, and so are containers' variables and arguments.
        </p>
        <ActButton act={save}>Save the report</ActButton>
      </section>
      <section aria-label="Versions">
        <h2>Versions</h2>
        <p>
          Trimast {about.version}, Node {about.node}, {about.platform}. Data in <code>{about.dataDir}</code>
          {about.api && (
            <>
              , API at <code>{about.api}</code>
            </>
          )}
          .
        </p>
      </section>
      <section aria-label="Certificates">
        <h2>Certificates</h2>
        <ul>
          {about.certificates.map((c) => (
            <li key={c.file}>
              <code>{c.file}</code> {c.subject}:{" "}
              <b class={c.untilMs - Date.now() < SOON_MS ? "bad" : "good"}>{formatAge(c.untilMs - Date.now())} left</b>, until{" "}
              {new Date(c.untilMs).toLocaleDateString()}
            </li>
          ))}
        </ul>
      </section>
      <section aria-label="Configuration">
        <h2>Configuration</h2>
        <p class="faint">
          From {about.origin}. Bold: other than the default. The same:{" "}
          <code>trimast config print --show-origin --data-dir {shellQuote(about.dataDir)}</code>
        </p>
        <div class="scroll">
          <table>
            <tbody>
              {about.settings.map(({ key, value, isSet }) => (
                <tr key={key}>
                  <th scope="row" class="mono">
                    {key}
                  </th>
                  <td class="mono">{isSet ? <b>{value}</b> : value}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </section>
    </>
  );
}
