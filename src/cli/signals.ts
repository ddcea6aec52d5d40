// Installs the signal handlers of long-running commands. Call these functions before any step that other processes can
// observe, such as printing "ready". A script may send a signal as soon as it sees that step, and a signal without a
// handler terminates the process without any cleanup.

/** Resolves at the first SIGINT or SIGTERM. A second signal of the same kind terminates the process. */
export const listenForStop = (): Promise<void> =>
  new Promise((resolve) => {
    for (const name of ["SIGINT", "SIGTERM"]) process.once(name, () => resolve());
  });

/** The returned signal aborts when the user interrupts the command or closes its terminal. */
export function listenForInterrupt(): AbortSignal {
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(name, () => interrupted.abort());
  return interrupted.signal;
}
