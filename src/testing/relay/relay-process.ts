import { replaceNodeLookup } from "../../lib/host/lookup/index.ts";
import type { RelayCommand, RelayEvent } from "./messages.ts";
import { Recorder } from "./recorder.ts";
import { type OpenRelay, openRelay } from "./relay.ts";

const BATCH_INTERVAL_MS = 100;

const recorder = new Recorder();
let relay: OpenRelay | undefined;
let unsentCount = 0;

function send(event: RelayEvent): void {
  unsentCount++;
  process.send?.(event, undefined, undefined, () => unsentCount--);
}
const sendBatch = (serial?: number): void => send({ kind: "batch", batch: recorder.takeBatch(Date.now()), serial });

async function handle(command: RelayCommand): Promise<void> {
  if (command.kind === "sync") await relay?.sync(command.leaving);
  if (command.kind === "disturb") relay?.disturb(command.instance, command.fault);
  if (command.kind !== "start") return sendBatch(command.serial);
  relay = await openRelay(command, recorder);
  // While the parent does not read, the records stay in the recorder, which limits them.
  setInterval(() => (unsentCount === 0 ? sendBatch() : recorder.tick(Date.now())), BATCH_INTERVAL_MS);
  send({ kind: "ready" });
}

replaceNodeLookup();
process.on("message", (command: RelayCommand) => void handle(command).catch(({ message }: Error) => send({ kind: "failed", message })));
process.on("disconnect", () => process.exit(0));
