import type { Bytes } from "../../lib/base/index.ts";
import type { ByteSource } from "./blob-store.ts";
import { type TarEvent, type TarHeader, TarReader } from "./format/index.ts";
import { LoopYielder } from "./loop-yielder.ts";

export interface ArchiveEntry {
  readonly header: TarHeader;
  /** To be read before the next entry is taken; what is not read is skipped. */
  readonly data: ByteSource;
}

/** The entries of a tar archive, one after the other. */
export async function* archiveEntries(source: ByteSource): AsyncGenerator<ArchiveEntry> {
  const events = tarEvents(source);
  for (let step = await events.next(); step.done !== true; step = await events.next()) {
    if (step.value.kind === "header") yield { header: step.value.header, data: dataOf(events) };
  }
}

async function* tarEvents(source: ByteSource): AsyncGenerator<TarEvent> {
  const reader = new TarReader();
  const turns = new LoopYielder();
  for await (const chunk of source) {
    for (const event of reader.push(chunk)) {
      yield event;
      await turns.next();
    }
  }
  reader.finish();
}

async function* dataOf(events: AsyncGenerator<TarEvent>): AsyncGenerator<Bytes> {
  for (let step = await events.next(); step.done !== true && step.value.kind !== "end"; step = await events.next()) {
    if (step.value.kind === "data") yield step.value.bytes;
    if (step.value.kind === "hole") yield* zeros(step.value.sizeBytes);
  }
}
function* zeros(count: number): Generator<Bytes> {
  for (let left = count; left > 0; left -= ZEROS.length) yield ZEROS.subarray(0, left);
}
const ZEROS = new Uint8Array(64 * 1024);
