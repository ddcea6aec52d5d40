import { describe, expect, test } from "vitest";
import { resolveUser } from "../../../../src/node/containers/oci/index.ts";

const FILES = {
  passwd: "root:x:0:0:root:/root:/bin/sh\nweb:x:101:102::/:/bin/sh\nbroken\n",
  group: "root:x:0:\nweb:x:102:\nextra:x:300:other,web\n",
};

describe("the user of a container", () => {
  test.each([
    ["", {}, { uid: 0, gid: 0, additionalGids: [0] }],
    ["web", {}, { uid: 101, gid: 102, additionalGids: [102, 300] }],
    ["web:extra", {}, { uid: 101, gid: 300, additionalGids: [300] }],
    ["5:6", {}, { uid: 5, gid: 6, additionalGids: [6] }],
    ["5", {}, { uid: 5, gid: 0, additionalGids: [0] }],
    ["web", { runAsUser: 7 }, { uid: 7, gid: 0, additionalGids: [0] }],
    ["", { runAsUser: 101 }, { uid: 101, gid: 102, additionalGids: [102, 300] }],
    ["5:6", { runAsUserName: "web" }, { uid: 101, gid: 102, additionalGids: [102, 300] }],
    ["web", { supplementalGroups: [10], hasOnlyTheseGroups: true }, { uid: 101, gid: 102, additionalGids: [102, 10] }],
    ["web", { runAsGroup: 9, supplementalGroups: [9, 10] }, { uid: 101, gid: 9, additionalGids: [9, 10, 300] }],
  ])("the image says %j, the pod %j", (image, wishes, expected) => {
    expect(resolveUser(image, { supplementalGroups: [], ...wishes }, FILES)).toEqual(expected);
  });

  test.each(["nobody", "web:none", "-1", "99999999999"])("%s is unknown", (image) => {
    expect(() => resolveUser(image, { supplementalGroups: [] }, FILES)).toThrow("no matching entries");
  });
});
