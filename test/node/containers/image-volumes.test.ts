import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ContainerConfig, Namespaces, SecurityContext } from "../../../src/node/cri/api/index.ts";
import { lacks } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { ociArchive } from "../images/image.ts";
import { busyboxImage, missingForContainers, TestMachine } from "./machine.ts";
import { CONTAINER, POD } from "./samples.ts";

const missing = missingForContainers();
const ids = [{ containerId: 0, hostId: 1_900_000_000, length: 65_536 }];
const ofPods: readonly [string, Namespaces][] = [
  ["of the machine", POD.namespaces],
  ["of the pod", { ...POD.namespaces, users: { uids: ids, gids: ids } }],
];

describe.skipIf(lacks(missing))("volumes that an image declares", () => {
  let machine: TestMachine;
  beforeAll(async () => {
    machine = await TestMachine.start();
  });
  afterAll(() => machine.stop());

  async function exitCode(
    script: string,
    namespaces: Namespaces,
    runAs: Partial<SecurityContext>,
    more: Partial<ContainerConfig> = {},
  ): Promise<number> {
    const config = { ...POD, namespaces };
    const pod = await machine.runtime.runPodSandbox(config, "");
    const security = { ...CONTAINER.security, readOnlyRoot: true, ...runAs };
    const command = ["sh", "-c", script];
    const id = await machine.runtime.createContainer(pod, { ...CONTAINER, namespaces, command, security, ...more }, config);
    await machine.runtime.startContainer(id);
    await until("the container ends", async () => (await machine.runtime.containerStatus(id)).state === "exited");
    const { exitCode: code } = await machine.runtime.containerStatus(id);
    await machine.runtime.removePodSandbox(pod);
    return code;
  }

  test.each(ofPods)("can be written in a read-only root, with users %s", async (_, namespaces) => {
    expect(
      await exitCode("cd /tmp && touch mine /var/lib/store/mine && ! touch /mine && ! touch /var/lib/mine", namespaces, { runAsUser: 0 }),
    ).toBe(0);
    // They keep the owners and modes that they have in the image.
    expect(await exitCode("cd /tmp && touch mine && ! touch /var/lib/store/mine", namespaces, { runAsUser: 101 })).toBe(0);
  });

  async function imageWith(name: string, volumes: string[]): Promise<ContainerConfig["image"]> {
    const entries = [{ path: "run/shm", type: "2", link: "/dev/shm" }];
    await machine.importImage(ociArchive(busyboxImage({ volumes, entries }), name));
    return { requested: name, ref: name };
  }

  test.each([false, true])("leave the kernel's file systems in place, privileged: %s", async (privileged) => {
    const image = await imageWith("kernel:1", ["/dev/shm", "/run/shm", "/dev", "/dev/snd", "/proc/more", "/sys/fs/cgroup", "/data"]);
    const script = 'touch /run/shm/a /data/a && [ -e /dev/shm/a ] && [ -e /dev/pts/ptmx ] && [ -n "$(ls /sys/fs/cgroup)" ] && ! touch /a';
    expect(await exitCode(script, POD.namespaces, { privileged, runAsUser: 0 }, { image })).toBe(0);
  });

  test("give way to a file that the pod mounts at the same path", async () => {
    const image = await imageWith("files:1", ["/etc/app.conf", "/etc/hostname"]);
    const hostPath = join(machine.base, "app.conf");
    writeFileSync(hostPath, "mine");
    const mounts = [{ hostPath, containerPath: "/etc/app.conf", isReadOnly: true, propagation: "private" as const }];
    expect(await exitCode('[ "$(cat /etc/app.conf)" = mine ] && [ -f /etc/hostname ]', POD.namespaces, {}, { image, mounts })).toBe(0);
  });

  test("take the overlays of an engine in a privileged container", async () => {
    const overlay = "cd /tmp && mkdir lower upper work all && mount -t overlay all -o lowerdir=lower,upperdir=upper,workdir=work all";
    expect(await exitCode(overlay, POD.namespaces, { privileged: true, readOnlyRoot: false })).toBe(0);
  });
});
