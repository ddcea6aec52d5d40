import { expect, test } from "vitest";
import { BOOTSTRAP_OBJECTS } from "../../../../src/control-plane/apiserver/bootstrap/objects.ts";
import { readSurface } from "../../../oracle/surface.ts";

test("the first objects are those of a fresh Kubernetes", () => {
  expect(BOOTSTRAP_OBJECTS.map((text) => JSON.parse(text))).toEqual(readSurface().objects);
});
