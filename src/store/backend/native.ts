import type { ClassicLevel } from "classic-level";
import { translateLevelError } from "./failures.ts";
import { WRITE_BUFFER_BYTES } from "./limits.ts";
import type { SpaceKey } from "./types.ts";

/**
 * Keys are passed as strings: latin1 chars above 0x7f become two bytes and still sort in the same order, and the native binding handles
 * strings faster than byte arrays (measured: a scan 1.3 against 2.0 us per pair, a put 0.31 against 0.40).
 */
export type NativeDb = ClassicLevel<SpaceKey, Buffer>;

/** The native binding is loaded only here, so that a program without a data directory can be bundled. */
export async function loadLevel(): Promise<typeof import("level")> {
  try {
    return await import("level");
  } catch (error) {
    if (!(error instanceof Error && error.message.includes("No native build was found"))) throw error;
    const fix = 'install a C++ compiler and Python, then run "npm install-scripts approve classic-level" and "npm rebuild classic-level"';
    throw new Error(`the package classic-level has no build of LevelDB for this system: ${fix}`, { cause: error });
  }
}

export async function openNative(
  location: string,
  options: { readonly cacheBytes: number; readonly mayCreate: boolean },
): Promise<NativeDb> {
  const { Level } = await loadLevel();
  // On Node.js `level` is ClassicLevel. Its own type lacks what browsers cannot do: synchronous reads, compaction.
  const NodeLevel = Level as unknown as typeof ClassicLevel;
  const db: NativeDb = new NodeLevel<SpaceKey, Buffer>(location, {
    keyEncoding: "utf8",
    valueEncoding: "buffer",
    createIfMissing: options.mayCreate,
    cacheSize: options.cacheBytes,
    writeBufferSize: WRITE_BUFFER_BYTES,
    // Uncompressed, as etcd's file: CPU is the scarce resource on two cores, and compressed values cannot be read in place.
    compression: false,
  });
  try {
    await db.open();
  } catch (error) {
    throw translateLevelError(error, location, "open");
  }
  return db;
}
