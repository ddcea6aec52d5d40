import { useState } from "preact/hooks";
import { isReadableText } from "../../../server/feed/index.ts";
import type { KubeObject } from "../object.ts";
import type { TabProps } from "./pane.tsx";

const VALUE_CHARS_MAX = 20_000;

/** The entries of a ConfigMap, and of a Secret after one asked for them: somebody may look over a shoulder. */
export function Data({ kind, object }: TabProps) {
  const isSecret = kind.id === "secrets";
  const [isOpen, open] = useState(!isSecret);
  const { data = {}, binaryData = {} } = object as KubeObject & Partial<Record<"data" | "binaryData", Readonly<Record<string, string>>>>;
  const entries = Object.entries({ ...data, ...binaryData });
  if (entries.length === 0) return null;
  return (
    <section aria-label="Data">
      <h3>
        Data{" "}
        {isSecret && (
          <button type="button" aria-pressed={isOpen} onClick={() => open(!isOpen)}>
            {isOpen ? "Hide" : "Show"}
          </button>
        )}
      </h3>
      <dl class="marks">
        {entries.map(([key, value]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>
              {isOpen ? <pre>{shortened(isSecret || Object.hasOwn(binaryData, key) ? decoded(value) : escaped(value))}</pre> : "••••••"}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
const shortened = (text: string): string =>
  text.length > VALUE_CHARS_MAX ? `${text.slice(0, VALUE_CHARS_MAX)}… (cut; the YAML tab has all ${text.length} characters)` : text;

const escaped = (text: string): string => (isReadableText(text) ? text : `${JSON.stringify(text)} (with escapes)`);

function decoded(value: string): string {
  const asBytes = `${value} (base64, not readable text)`;
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(Uint8Array.from(atob(value), (char) => char.charCodeAt(0)));
    return isReadableText(text) ? text : asBytes;
  } catch {
    return asBytes;
  }
}
