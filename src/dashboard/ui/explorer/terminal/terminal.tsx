import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { Command } from "../../parts/copy.tsx";
import type { Session } from "./session.ts";

/** Shows the terminal of a session with a container, and its status message. The status is empty while the session is connected. */
export function Terminal({ session, isShell }: { readonly session: Session; readonly isShell: boolean }) {
  const box = useRef<HTMLElement>(null);
  const status = session.status.value;
  useLayoutEffect(() => (box.current === null ? undefined : session.screen.mount(box.current)), [session]);
  useEffect(() => {
    if (status === "") session.screen.terminal.focus();
  }, [status]);
  // An empty status is only hidden visually (the class "unseen"), so that screen readers announce it when it changes.
  return (
    <>
      <section class="terminal-box mono" aria-label="Output" ref={box} />
      <p role="status" class={status === "" ? "unseen" : "warn"}>
        {status}
      </p>
      {isShell && /no such file|not found/i.test(status) && <DebugContainerHint session={session} />}
    </>
  );
}

function DebugContainerHint({ session }: { readonly session: Session }) {
  const { namespace, pod, container } = session.container;
  return (
    <>
      <p class="faint">This image has no shell. This command starts a debug container that has one:</p>
      <Command text={`kubectl debug -it -n ${namespace} ${pod} --image=busybox --target=${container}`} />
    </>
  );
}
