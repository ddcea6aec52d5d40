// Needs Linux: it is about the propagation of mounts.
import { expect, test } from "vitest";
import { checkSharing, mountOf, refuseUnshared } from "../../../src/node/containers/sharing.ts";

/** As /proc/self/mountinfo has them where systemd made everything shared, except for one folder. */
const MOUNTS = `28 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw
30 28 0:5 / /data rw,relatime shared:2 master:1 - tmpfs none rw
31 28 0:6 / /data/own rw,relatime - tmpfs none rw
32 28 0:7 / /with\\040blank rw,relatime - tmpfs none rw
33 28 0:8 / /covered rw,relatime shared:3 - tmpfs none rw
34 28 0:9 / /covered rw,relatime - tmpfs none rw
`;

test.each([
  ["/", "/", true],
  ["/var/lib", "/", true],
  ["/data", "/data", true],
  ["/data/own/a", "/data/own", false],
  ["/data/owner", "/data", true],
  ["/with blank/a", "/with blank", false],
  ["/covered", "/covered", false],
])("%s is on the mount %s, which is shared: %s", (path, point, isShared) => {
  expect(mountOf(path, MOUNTS)).toEqual({ point, isShared });
});

test("a container whose mounts should reach the machine, and could not, is refused with what mends it", () => {
  const alone = "28 1 254:0 / / rw - ext4 /dev/vda rw\n";
  const mount = { hostPath: "/tmp", containerPath: "/a", isReadOnly: false } as const;
  expect(() => refuseUnshared({ ...mount, propagation: "bidirectional" }, alone)).toThrow(
    'path "/tmp" is mounted on "/" but it is not a shared mount: mount --make-rshared / makes it one',
  );
  refuseUnshared({ ...mount, propagation: "bidirectional" }, MOUNTS);
  refuseUnshared({ ...mount, propagation: "hostToContainer" }, alone);
  expect([checkSharing(alone), checkSharing(MOUNTS)]).toMatchObject([[{ level: "limited", fix: "mount --make-rshared /" }], []]);
});
