import { expect, test } from "vitest";
import { DECISIONS } from "../../../scripts/kubernetes/decisions.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { type FeatureGate, LATEST_RELEASE } from "../../../src/kube/meta/index.ts";
import { GATE_DEFAULTS } from "../../../src/kube/meta/release/gen/gates.ts";
import { kindSchema, listDisabledFields } from "../../../src/kube/schema/index.ts";
import { NEW_FIELDS } from "./gen/new-fields.ts";

const shortName = (field: string): string => field.split(".").slice(-2).join(".");

test("each gate that is on has exactly one decision, and no other gate has one", () => {
  const enabled = (Object.keys(GATE_DEFAULTS) as FeatureGate[]).filter(LATEST_RELEASE.isOn);
  expect(DECISIONS.flatMap(({ gates = [] }) => gates).sort()).toEqual(enabled.sort());
});

test("each new field has exactly one decision", () => {
  expect(DECISIONS.flatMap(({ fields = [] }) => fields).sort()).toEqual([...new Set(Object.keys(NEW_FIELDS).map(shortName))].sort());
});

test("a write drops exactly those new fields whose decision says so", () => {
  const dropped = Object.values(RESOURCES).flatMap((resource) => listDisabledFields(kindSchema(resource) ?? expect.fail(resource.kind)));
  const said = DECISIONS.flatMap((row) => ("isDropped" in row ? (row.fields ?? []) : []));
  expect(new Set(dropped.filter(({ key }) => key in NEW_FIELDS).map(({ key }) => shortName(key)))).toEqual(new Set(said));
});
