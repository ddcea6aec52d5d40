import { randomInt, randomUUID } from "node:crypto";
import type { Identifiers } from "../../../lib/host/index.ts";
import { GENERATE_NAME_BASE_MAX, GENERATED_CHARACTERS } from "./limits.ts";

/** Kubernetes' alphabet: no vowels, so that no words come out; none that are mistaken for others. */
const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";

export const SYSTEM_IDENTIFIERS: Identifiers = { uuid: () => randomUUID(), below: (bound) => randomInt(bound) };

export function randomSuffix(ids: Identifiers): string {
  let text = "";
  for (let i = 0; i < GENERATED_CHARACTERS; i++) text += ALPHABET[ids.below(ALPHABET.length)];
  return text;
}
export const generatedName = (prefix: string, ids: Identifiers): string => prefix.slice(0, GENERATE_NAME_BASE_MAX) + randomSuffix(ids);
