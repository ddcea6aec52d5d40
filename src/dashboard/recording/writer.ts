import { Packr } from "msgpackr";
import { type Bytes, concatBytes } from "../../lib/base/index.ts";
import { writeBlock } from "./blocks.ts";
import { BLOCK_BYTES, FORMAT_VERSION } from "./limits.ts";
import type { Recorded, Start } from "./records.ts";

/** Plain MessagePack without extensions: maps, texts, numbers and bytes. */
const PACKR = new Packr({ useRecords: false, variableMapSize: true });

/** Gathers records into blocks. `save` gets each block whole and in order, and has to be done with it when it returns: nothing piles up here. */
export class RecordingWriter {
  readonly #save: (block: Bytes) => void;
  #waiting: Bytes[] = [];
  #waitingBytes = 0;
  #records = 0;

  constructor(save: (block: Bytes) => void, start: Omit<Start, "kind" | "version">) {
    this.#save = save;
    this.add({ kind: "recording", version: FORMAT_VERSION, ...start });
    this.flush();
  }
  get records(): number {
    return this.#records;
  }

  add(record: Recorded): void {
    // A copy: the packer writes into one buffer, again and again.
    const bytes = Uint8Array.from(PACKR.pack(record));
    if (this.#waitingBytes > 0 && this.#waitingBytes + bytes.length > BLOCK_BYTES) this.flush();
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    this.#records++;
  }
  /** What was added so far survives the end of this process. */
  flush(): void {
    if (this.#waitingBytes === 0) return;
    const content = concatBytes(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#save(writeBlock(content));
  }
  end(atMs: number): void {
    this.add({ kind: "end", atMs });
    this.flush();
  }
}
