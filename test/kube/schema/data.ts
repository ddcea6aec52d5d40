import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

const ROOT = resolve(import.meta.dirname, "../../..");
/** What kube-apiserver answered. */
export const CORPUS = join(ROOT, "test/oracle/scenarios/corpus");

export interface Golden {
  readonly name: string;
  readonly json: string;
  readonly yaml: string;
  readonly pb: Uint8Array;
}

/** Returns objects with every field set: all those of the checkout that KUBERNETES_SOURCE names, or else the committed sample. */
export function goldenObjects(): readonly Golden[] {
  const checkout = process.env["KUBERNETES_SOURCE"];
  return read(checkout === undefined ? join(import.meta.dirname, "golden") : join(checkout, "staging/src/k8s.io/api/testdata/HEAD"));
}
function read(folder: string): readonly Golden[] {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((f) => f.endsWith(".json"));
  return files.map((file) => {
    const base = join(folder, file.slice(0, -".json".length));
    const text = (ext: string): string => readFileSync(`${base}.${ext}`, "utf8");
    return { name: file.slice(0, -".json".length), json: text("json"), yaml: text("yaml"), pb: readFileSync(`${base}.pb`) };
  });
}
