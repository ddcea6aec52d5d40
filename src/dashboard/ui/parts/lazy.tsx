import type { ComponentType } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { feed } from "../feed.ts";
import { known, useRead } from "./read.ts";
import { Reading } from "./reading.tsx";

interface LazyProps<Props> {
  readonly name: string;
  readonly load: () => Promise<ComponentType<Props>>;
  readonly props: Props;
}

/** Shows a part of the page whose code is loaded when it is first opened. */
export function Lazy<Props extends object>({ name, load, props }: LazyProps<Props>) {
  const [read] = useRead(name, () => load().then(known, () => Promise.reject(new Error("This part of the page could not be loaded."))));
  const hasMaster = feed.master.value !== "";
  const hasFailedWithoutMaster = useRef(false);
  useEffect(() => {
    if (read.kind !== "failed") return;
    // A browser remembers a module that failed to load, and only a reload makes it try again.
    if (hasMaster && hasFailedWithoutMaster.current) location.reload();
    hasFailedWithoutMaster.current = !hasMaster;
  }, [read.kind, hasMaster]);
  return (
    <>
      <Reading read={read}>{(Part) => <Part key={name} {...props} />}</Reading>
      {read.kind === "failed" && hasMaster && (
        <button type="button" onClick={() => location.reload()}>
          Reload
        </button>
      )}
    </>
  );
}
