import { readFileSync } from "node:fs";
import { brotliDecompressSync, gunzipSync } from "node:zlib";

/** Tests plant these, and then search for what they have in common. */
export const MARKERS = { value: "value-MARKER7f3a-one", password: "password-MARKER7f3a-two", token: "token-MARKER7f3a-three" } as const;
const COMMON_PART = "MARKER7f3a";
/** A Secret's value is base64, and a recording encodes the stored object in base64 again. */
const ENCODINGS_MAX = 3;

/** Returns the surroundings of each marker. It decodes every run of base64 at each alignment, so it shares no logic with the product. */
export function findMarkers(text: string, encodings = 0): readonly string[] {
  const at = text.indexOf(COMMON_PART);
  if (at >= 0) return [text.slice(Math.max(0, at - 200), at + 40)];
  if (encodings === ENCODINGS_MAX) return [];
  const runs = [...new Set(text.match(/[\w+/-]{12,}/g))];
  return [0, 1, 2, 3].flatMap((skipped) =>
    findMarkers(runs.map((run) => Buffer.from(run.slice(skipped), "base64").toString("latin1")).join("\n"), encodings + 1),
  );
}

/** Also looks into a compressed recording, and into the compressed baseline of a plan file. */
export function findMarkersInFile(file: string): readonly string[] {
  const bytes = readFileSync(file);
  const text = (file.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString("latin1");
  const packed = /"reference": "\w+:([^"]+)"/.exec(text)?.[1];
  const baseline = packed === undefined ? "" : brotliDecompressSync(Buffer.from(packed, "base64")).toString();
  return findMarkers(`${text}\n${baseline}`).map((found) => `${file}: ${found}`);
}
