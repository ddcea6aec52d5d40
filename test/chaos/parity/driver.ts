// Runs the named clients against ETCD_ENDPOINTS until its input closes. It prints "CLIENT KEY" for an event, and "CLIENT" for a read.
import type { Context } from "../../libraries/bugs/context.ts";
import { watchWithModel } from "../../libraries/bugs/model-clients.ts";
import { pollKey, watchKeys } from "../../libraries/bugs/store-clients.ts";
import { type ClientName, SCOPE } from "./table.ts";

const RUN: Readonly<Record<ClientName, (context: Context) => Promise<void>>> = {
  "model-watch": watchWithModel,
  watcher: watchKeys,
  reader: pollKey,
  "one-endpoint": (context) => watchKeys({ ...context, bug: "one-endpoint" }),
  "no-deadline": (context) => pollKey({ ...context, bug: "no-deadline" }),
  "no-leader": (context) => watchKeys({ ...context, bug: "no-leader" }),
  "no-revision": (context) => watchKeys({ ...context, bug: "no-revision" }),
};

const endpoints = (process.env["ETCD_ENDPOINTS"] as string).split(",");
process.stdin.resume().on("end", () => process.exit());
// One client starts after the other. On a busy machine, loading the code of one would make the others miss their deadlines.
for (const name of process.argv.slice(2) as ClientName[])
  await new Promise<void>((onStarted) => {
    void RUN[name]({
      name,
      scope: SCOPE,
      endpoints,
      record: (kind, _revision, key) => (kind === "list" ? onStarted() : console.log(name, key)),
      progress: () => {
        onStarted();
        console.log(name);
      },
      harm: (kind) => console.error(name, kind),
      knownRevision: () => 0,
    });
  });
