import { Section } from "../../authentication/index.ts";
import type { Source } from "./config.ts";

/** A section whose kind and version have to be written. */
export function versioned({ value, at }: Source, kind: string, versions: readonly string[], keys: readonly string[]): Section {
  const section = new Section(value, ["apiVersion", "kind", ...keys], at);
  if (section.text("kind") !== kind || !versions.includes(section.text("apiVersion")))
    section.refuse(`write apiVersion: ${versions[0]} and kind: ${kind}`);
  return section;
}
