import { type Signal, signal } from "@preact/signals";
import { type Container, type Exec, exec } from "./exec.ts";
import { Screen } from "./screen.ts";

/** A command that runs in a container, with its screen. It goes on while other parts of the dashboard are shown. */
export class Session {
  readonly container: Container;
  readonly command: readonly string[];
  readonly screen = new Screen();
  /** The status is empty while the command runs. */
  readonly status = signal("Connecting …");
  readonly #exec: Exec;

  constructor(container: Container, command: readonly string[]) {
    this.container = container;
    this.command = command;
    const { terminal } = this.screen;
    this.#exec = exec(container, command, {
      begun: () => {
        this.status.value = "";
        this.#exec.resize(terminal.cols, terminal.rows);
      },
      output: (text) => this.screen.write(text),
      ended: (why) => {
        this.status.value = why;
      },
    });
    terminal.onData((keys) => this.#exec.type(keys));
    terminal.onResize(({ cols, rows }) => this.#exec.resize(cols, rows));
  }

  close(): void {
    this.#exec.close();
    this.screen.terminal.dispose();
  }
}

const SESSIONS_MAX = 8;
/** By the object whose terminal it is; the oldest ends when there are too many. */
export const sessions: Signal<ReadonlyMap<string, Session>> = signal(new Map());

export function openSession(key: string, container: Container, command: readonly string[]): void {
  closeSession(key);
  const [oldest] = sessions.value.keys();
  if (sessions.value.size >= SESSIONS_MAX && oldest !== undefined) closeSession(oldest);
  sessions.value = new Map(sessions.value).set(key, new Session(container, command));
}
export function closeSession(key: string): void {
  sessions.value.get(key)?.close();
  sessions.value = new Map([...sessions.value].filter(([other]) => other !== key));
}
