// Each rule corresponds to a `+k8s:` marker of Kubernetes' types.
import {
  duplicate,
  encodeJson,
  forbiddenField,
  invalid,
  isObject,
  type Json,
  type JsonObject,
  required as requiredError,
  tooLong,
  tooMany,
} from "../../../../kube/meta/index.ts";
import { byteLength } from "../formats/text.ts";
import { has, text } from "../shared/read.ts";
import { isRepeat } from "../shared/repeats.ts";
import { type Errors, IMMUTABLE, NONE, oneOf } from "../shared/rules.ts";
import type { StringFormat } from "./formats.ts";
import type { FieldRule, FieldValue } from "./types.ts";

export const NOT_MODIFIABLE = "field cannot be modified once set";

const itemsOf = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? value : []);
const objectOf = (value: Json | undefined): JsonObject => (isObject(value) ? value : {});

export const required: FieldRule = { guard: ({ path, isUnset }) => (isUnset ? [requiredError(path)] : undefined) };
export const immutable: FieldRule = { guard: ({ path, isUpdate }) => (isUpdate ? [invalid(path, null, IMMUTABLE)] : undefined) };
/** The marker is still alpha, so the handwritten error is reported. A change nevertheless stops the rules below the field. */
export const immutableByHand: FieldRule = { guard: ({ isUpdate }) => (isUpdate ? NONE : undefined) };
export const noModify: FieldRule = {
  guard: ({ path, isUnset, old }) => (isUnset || old === undefined ? undefined : [invalid(path, null, NOT_MODIFIABLE)]),
};
export const maxItems = (max: number): FieldRule => ({
  guard: ({ path, value }) => (itemsOf(value).length > max ? [tooMany(path, itemsOf(value).length, max)] : undefined),
});

export const minimum = (lowest: number | ((field: FieldValue) => number)): FieldRule => ({
  check: (field) => {
    const bound = typeof lowest === "number" ? lowest : lowest(field);
    return Number(field.value) < bound ? [invalid(field.path, field.value, `must be greater than or equal to ${bound}`)] : NONE;
  },
});
export const maxBytes = (max: number): FieldRule => ({
  check: ({ path, value }) => (byteLength(String(value)) > max ? [tooLong(path, max)] : NONE),
});
export const maxLength = (max: number): FieldRule => ({
  check: ({ path, value }) =>
    [...String(value)].length > max ? [{ ...tooLong(path, max), detail: `may not be more than ${max} characters` }] : NONE,
});
export const enumerated: FieldRule = { check: ({ path, value, schema }) => oneOf(path, String(value), schema.enum.toSorted()) };
export const format = (check: StringFormat): FieldRule => ({ check: ({ path, value }) => check(path, String(value)) });
export const keyFormat = (check: StringFormat): FieldRule => ({
  check: ({ path, value }) => Object.keys(objectOf(value)).flatMap((key) => check(path, key)),
});
/** This is a rule for `metadata`. A name never changes, so only a new one is checked. */
export const nameFormat = (check: StringFormat): FieldRule => ({
  check: ({ path, value, isUpdate }) => {
    const name = text(objectOf(value), "name");
    return isUpdate || name === "" ? NONE : check(`${path}.name`, name);
  },
});

/** Without `keys`, the items are strings. An error shows the whole item, with its fields in their own order. */
export const unique = (...keys: readonly string[]): FieldRule => ({
  check: ({ path, value }) => {
    const items = itemsOf(value);
    const identities = items.map((item) => encodeJson(keys.length === 0 ? item : keys.map((key) => objectOf(item)[key] ?? null)));
    return items.flatMap((item, i) => {
      if (!isRepeat(identities, i)) return NONE;
      const error = duplicate(`${path}[${i}]`, item);
      return isObject(item) ? { ...error, value: encodeJson(item) } : error;
    });
  },
});

const listMembers = (members: readonly string[]): string => members.map((member) => `\`${member}\``).join(", ");
export const exactlyOneOf =
  (...members: readonly string[]) =>
  (value: JsonObject, path: string): Errors => {
    const present = members.filter((member) => has(value, member));
    if (present.length === 0) return [invalid(path, "", `must specify one of: ${listMembers(members)}`)];
    return present.length === 1 ? NONE : [invalid(path, `{${present.join(", ")}}`, `must specify exactly one of: ${listMembers(members)}`)];
  };
export const atMostOneCondition = (...types: readonly string[]): FieldRule => ({
  check: ({ path, value }) => {
    const memberOf = (type: string): string => `conditions[{"type": "${type}"}]`;
    const present = types.filter((type) => itemsOf(value).some((condition) => objectOf(condition)["type"] === type));
    const why = `must specify at most one of: ${listMembers(types.map(memberOf))}`;
    return present.length > 1 ? [invalid(path, `{${present.map(memberOf).join(", ")}}`, why)] : NONE;
  },
});

/** Each of these fields is allowed only if the field `type` has its mode. */
export const modes =
  (members: Readonly<Record<string, { readonly mode: string; readonly isRequired?: true }>>) =>
  (value: JsonObject, path: string): Errors =>
    Object.entries(members).flatMap(([name, { mode, isRequired }]) => {
      if (value["type"] !== mode) return has(value, name) ? forbiddenField(`${path}.${name}`, "") : NONE;
      return isRequired && !has(value, name) ? requiredError(`${path}.${name}`) : NONE;
    });
