import { expect, test } from "vitest";
import { BuiltinSchema } from "../../../src/kube/schema/build.ts";
import { schemaOf } from "../../../src/kube/schema/index.ts";
import { readMessageBytes } from "../../../src/kube/schema/protobuf-read.ts";

test("an entry of a secret without a value is empty, as a value that was sent empty", () => {
  const schema = schemaOf("io.k8s.api.core.v1.Secret");
  if (!(schema instanceof BuiltinSchema)) throw new Error("there is no such schema");
  // data {1: "a"}
  expect(readMessageBytes(schema, Uint8Array.of(0x12, 3, 0x0a, 1, 0x61))["data"]).toEqual({ a: "" });
});
