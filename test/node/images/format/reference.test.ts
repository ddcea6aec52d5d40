import { describe, expect, test } from "vitest";
import { parseReference } from "../../../../src/node/images/format/index.ts";

const DIGEST = `sha256:${"a".repeat(64)}`;

describe("references of images", () => {
  test.each([
    ["busybox", "docker.io", "library/busybox", "latest", undefined],
    ["user/app:1.0", "docker.io", "user/app", "1.0", undefined],
    ["localhost/app", "localhost", "app", "latest", undefined],
    ["index.docker.io/nginx", "docker.io", "library/nginx", "latest", undefined],
    ["registry.example:5000/a/b/c:v1", "registry.example:5000", "a/b/c", "v1", undefined],
    [`quay.io/app@${DIGEST}`, "quay.io", "app", undefined, DIGEST],
    [`app:1@${DIGEST}`, "docker.io", "library/app", "1", DIGEST],
    ["[::1]:5000/app", "[::1]:5000", "app", "latest", undefined],
  ])("%s", (text, registry, repository, tag, digest) => {
    expect(parseReference(text)).toEqual({ registry, repository, tag, digest });
  });

  test.each(["", "Busybox", "a//b", "a:", "a@sha256:12", "a b", "../etc", "-a", "a/../b", `${"a".repeat(256)}`, "host:999999/a", "a:b:c"])(
    "%s is none",
    (text) => {
      expect(() => parseReference(text)).toThrow("invalid reference format");
    },
  );
});
