import { expect, test } from "vitest";
import { secretStrategy } from "../../../../src/control-plane/apiserver/resources/secrets.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";

const secret = (more: object): KubeObject => ({ apiVersion: "v1", kind: "Secret", metadata: { name: "s" }, ...more });

test.each([
  ["go over what is in the data", { data: { a: "MQ==", b: "Mg==" }, stringData: { b: "x" } }, { data: { a: "MQ==", b: "eA==" } }],
  ["make data where there is none", { stringData: { b: "x" } }, { data: { b: "eA==" } }],
  ["are gone when there are none", { data: { a: "MQ==" }, stringData: {} }, { data: { a: "MQ==" } }],
])("plain texts of a secret %s, before anybody owns a field of it", (_name, written, settled) => {
  const given = secret(written);
  expect(secretStrategy.settled?.(given)).toEqual(secret(settled));
  expect(given).toEqual(secret(written));
});
