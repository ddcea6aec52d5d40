import type { Explain } from "../../parts/schema.ts";

interface HelperProps {
  readonly path: readonly string[];
  readonly explain: Explain;
  readonly add: ((name: string) => void) | undefined;
}
/** What the schema says of the field with the cursor, and what may stand inside it. */
export function Helper({ path, explain, add: write }: HelperProps) {
  const here = explain(path);
  if (here === undefined) return <p class="faint">{path.join(".").replaceAll(".[]", "[]")}: the schema does not know this field.</p>;
  return (
    <section class="help" aria-label="Help">
      <p>
        <b class="mono">{path.join(".").replaceAll(".[]", "[]") || here.name}</b> <span class="faint">{here.type}</span> {here.about}
      </p>
      {here.fields.length > 0 && (
        <p class="fields">
          {here.fields.map(({ name, type, about, isRequired }) => (
            <button key={name} type="button" title={`${type}: ${about}`} disabled={write === undefined} onClick={() => write?.(name)}>
              {name}
              {isRequired && <b> required</b>}
            </button>
          ))}
        </p>
      )}
    </section>
  );
}
