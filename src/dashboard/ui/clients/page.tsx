import { useEffect } from "preact/hooks";
import type { ClientView } from "../../../faults/conduct/index.ts";
import { formatShortDuration } from "../../../faults/table/index.ts";
import { CLIENT_FAULTS_PATH, type ClientsFrame } from "../../server/feed/index.ts";
import { Command } from "../parts/copy.tsx";
import { useFrame } from "../parts/follow.ts";
import { knownUnless, readValue } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { useRights } from "../parts/rights.ts";
import { formatAge, pluralize } from "../parts/text.ts";
import { linkToClient, query, setQuery } from "../route.ts";
import { commandFor } from "../shell/about.ts";
import { FaultForm } from "./aim.tsx";
import { Client, maxWatchLagMs } from "./client.tsx";
import "./clients.css";

/** Returns a placeholder for a user who has not connected yet, so that faults can be set up in advance. */
const emptyClientView = (user: string): ClientView => ({
  user,
  // The APIs that the client has used: Kubernetes, etcd or both.
  sides: [],
  reads: 0,
  writes: 0,
  failedWrites: 0,
  watches: [],
  faults: [],
  // The client's misconduct, which means its incorrect uses of the API.
  conduct: [],
});

/**
 * The dashboard's Clients page. It lists the programs that use the cluster, and lets the user inject faults into their requests.
 * The masters (control-plane processes) track clients only while this page is open.
 */
export function Page() {
  // The server pushes frames to the page. Each frame holds the current data of all clients, and replaces the previous frame.
  const read = useFrame("clients");
  const unknown = readValue(read)?.unknown ?? [];
  const lacks =
    unknown.length > 0 && `No report from ${unknown.join(", ")}: their watches and counts are unknown, and client behavior is not checked.`;
  return (
    <div class="clients">
      <header>
        <h1>Clients</h1>
        {"value" in read && <Period frame={read.value} />}
      </header>
      <Reading read={read.kind === "known" ? knownUnless(read.value, lacks) : read}>{(frame) => <Clients frame={frame} />}</Reading>
    </div>
  );
}

const Period = ({ frame }: { readonly frame: ClientsFrame }) => (
  <p class="faint">
    {frame.sinceMs === undefined ? "Requests are not counted yet" : `Requests counted for ${formatAge(frame.atMs - frame.sinceMs)}`}
    {frame.watchesLeftOut > 0 && `; ${frame.watchesLeftOut} more watches are not shown`}
  </p>
);

function Clients({ frame }: { readonly frame: ClientsFrame }) {
  const permissions = useRights({ injectFaults: { verb: "post", path: CLIENT_FAULTS_PATH } });
  const user = query.value.get("user") ?? "";
  const firstUser = frame.clients[0]?.user;
  // Pin the selection in the URL, so that a client that appears later does not become the target of the buttons.
  useEffect(() => {
    if (user === "" && firstUser !== undefined) setQuery({ user: firstUser });
  }, [user, firstUser]);
  const client = user === "" ? undefined : (frame.clients.find((candidate) => candidate.user === user) ?? emptyClientView(user));
  const maySetFaults = permissions.has("injectFaults") && !frame.isReplay;
  return (
    <>
      <Users frame={frame} selectedUser={user} />
      <div class="stack">
        {client === undefined ? (
          frame.unknown.length === 0 && <NoClients />
        ) : (
          <Client client={client} frame={frame} mayHealFaults={maySetFaults} />
        )}
        {client && maySetFaults && <FaultForm key={user} client={client} />}
        {client && !maySetFaults && (
          <Reading read={permissions.read}>
            {() => (
              <p class="faint">
                {frame.isReplay ? "Faults cannot be injected during a replay." : "Injecting faults requires permission to kill masters."}
              </p>
            )}
          </Reading>
        )}
      </div>
    </>
  );
}

/** Lists the clients by user name. A client is tagged with "misconduct" if it has used the API incorrectly. */
function Users({ frame, selectedUser }: { readonly frame: ClientsFrame; readonly selectedUser: string }) {
  return (
    <section class="users" aria-label="Users">
      <ul>
        {frame.clients.map((client) => (
          <li key={client.user}>
            <a href={linkToClient(client.user)} aria-current={client.user === selectedUser ? "true" : undefined}>
              <b>{client.user}</b>
              <span class="faint">
                {client.watches.length} {client.watches.length === 1 ? "watch" : "watches"}, {pluralize(client.writes, "write")}
              </span>
              <span class="tags">
                {client.faults.length > 0 && <span class="tag warn">{pluralize(client.faults.length, "fault")}</span>}
                {maxWatchLagMs(client) > 0 && <span class="tag warn">{formatShortDuration(maxWatchLagMs(client))} behind</span>}
                {client.conduct.length > 0 && <span class="tag bad">misconduct</span>}
              </span>
            </a>
          </li>
        ))}
      </ul>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          setQuery({ user: String(new FormData(event.currentTarget).get("user")).trim() });
          event.currentTarget.reset();
        }}
      >
        <input name="user" required aria-label="A user that has not connected yet" placeholder="Another user" />
        <button type="submit">Open</button>
      </form>
    </section>
  );
}

const NoClients = () => (
  <section aria-label="No clients">
    <h2>No client yet</h2>
    <p>A program appears here as soon as it watches, reads or writes. Clients are identified by user name, so give your program its own:</p>
    <Command text={commandFor("kubectl", "--as", "my-app", "--as-group", "system:masters", "get", "pods", "--watch")} />
    <p class="faint">A service account also counts as a user. etcd clients without credentials appear as system:anonymous.</p>
  </section>
);
