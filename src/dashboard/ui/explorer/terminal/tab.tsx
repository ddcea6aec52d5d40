import { useState } from "preact/hooks";
import { Command } from "../../parts/copy.tsx";
import { readValue } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { commandFor } from "../../shell/about.ts";
import type { TabProps } from "../detail/pane.tsx";
import { usePods } from "../pods.ts";
import { closeSession, openSession, sessions } from "./session.ts";
import { Terminal } from "./terminal.tsx";
import "../../parts/ansi.css";
import "./terminal.css";

/** The better shell of those that the image has. */
const SHELL = ["sh", "-c", "TERM=xterm-256color; export TERM; command -v bash >/dev/null && exec bash; exec sh"];

/** A command in a container of the object's pods. It goes on while one looks elsewhere. */
export function TerminalTab({ kind, object }: TabProps) {
  const read = usePods(kind, object);
  const pods = readValue(read) ?? [];
  const [podName, setPod] = useState("");
  const [containerName, setContainer] = useState("");
  const [typed, type] = useState("");
  const pod = pods.find(({ metadata }) => metadata.name === podName) ?? pods[0];
  const containers = [...(pod?.spec?.containers ?? []), ...(pod?.spec?.ephemeralContainers ?? [])].map(({ name }) => name);
  const container = containers.includes(containerName) ? containerName : (containers[0] ?? "");
  const { namespace = "", uid = "" } = object.metadata;
  const session = sessions.value.get(uid);
  const start = (event: Event): void => {
    event.preventDefault();
    const words = typed.split(/\s+/).filter(Boolean);
    if (pod !== undefined) openSession(uid, { namespace, pod: pod.metadata.name, container }, words.length === 0 ? SHELL : words);
  };
  if (pod === undefined) return <Reading read={read} none="No pods." />;
  return (
    <div class="tall">
      <form class="tools" onSubmit={start}>
        {pods.length > 1 && (
          <select aria-label="Pod" value={pod.metadata.name} onChange={(e) => setPod(e.currentTarget.value)}>
            {pods.map(({ metadata }) => (
              <option key={metadata.name}>{metadata.name}</option>
            ))}
          </select>
        )}
        {containers.length > 1 && (
          <select aria-label="Container" value={container} onChange={(e) => setContainer(e.currentTarget.value)}>
            {containers.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )}
        <input aria-label="Command" placeholder="Command (default: a shell)" value={typed} onInput={(e) => type(e.currentTarget.value)} />
        <button type="submit">{session === undefined ? "Start" : "Start again"}</button>
        {session && (
          <button type="button" onClick={() => closeSession(uid)}>
            End
          </button>
        )}
      </form>
      {session === undefined ? (
        <Command text={commandFor("kubectl", "exec", "-it", "-n", namespace, pod.metadata.name, "-c", container, "--", "sh")} />
      ) : (
        <Terminal key={session} session={session} isShell={session.command === SHELL} />
      )}
    </div>
  );
}
