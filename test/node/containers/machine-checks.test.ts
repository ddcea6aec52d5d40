import { describe, expect, test } from "vitest";
import { checkProfiles } from "../../../src/node/containers/apparmor.ts";
import { checkPrograms, checkUserLimits } from "../../../src/node/containers/machine-checks.ts";
import { checkNfs } from "../../../src/node/containers/nfs-check.ts";
import { checkRoutes } from "../../../src/node/containers/route-checks.ts";
import { refuseLabel } from "../../../src/node/containers/surroundings.ts";

describe("what a machine lacks for containers", () => {
  const without = (...missing: readonly string[]) =>
    checkPrograms((program) => !missing.includes(program)).filter(({ level }) => level !== "ok");

  test("either runc or crun is enough", () => {
    expect(without()).toEqual([]);
    expect(without("crun")).toEqual([]);
    expect(without("crun", "runc")).toEqual([{ level: "bad", text: "neither runc nor crun is installed", fix: "apt-get install runc" }]);
  });

  test("each missing program comes with the package that has it, and with what does not work", () => {
    expect(without("ip", "nft")).toEqual([
      { level: "bad", text: "ip missing", fix: "apt-get install iproute2" },
      { level: "limited", text: "nft missing: services are slow, and network policies do not hold", fix: "apt-get install nftables" },
    ]);
  });

  test("limits of an ordinary user hold as far as systemd delegates them, and until the logout", () => {
    const levels = (controllers: readonly string[] | undefined, lingers: boolean) =>
      checkUserLimits(controllers, lingers).map(({ level, text }) => `${level}: ${text}`);
    expect(levels(["cpu", "memory", "pids"], true)).toEqual(["ok: cgroups with memory, cpu, pids, delegated by systemd"]);
    expect(levels(["memory", "pids"], false)).toEqual([
      "limited: systemd does not delegate cpu: such limits do not hold; log in anew after the fix",
      "limited: pods end when you log out",
    ]);
    const none = ["limited: limits of memory and processor do not hold for the containers of an ordinary user"];
    expect([levels(undefined, false), levels(["pids"], false)]).toEqual([none, none]);
  });

  test("profiles of AppArmor are loaded by a program of its own", () => {
    const check = (isOn: boolean, program: boolean) =>
      checkProfiles(
        () => program,
        () => isOn,
      ).map(({ text }) => text);
    expect([check(false, false), check(true, true)]).toEqual([[], ["AppArmor"]]);
    expect(check(true, false)).toEqual(["apparmor_parser missing: AppArmor does not hold containers"]);
  });

  test("folders of other machines need the kernel's part first", () => {
    const check = (kernel: boolean, program: boolean) =>
      checkNfs(
        () => program,
        () => kernel,
      );
    expect(check(true, true).level).toBe("ok");
    expect(check(false, false)).toEqual({ level: "limited", text: "the kernel has no NFS: such volumes do not work" });
    expect(check(true, false).fix).toBe("apt-get install nfs-common");
  });

  test("other machines with the addresses of services or pods are named", () => {
    const routes = (...lines: readonly string[]): readonly string[] =>
      checkRoutes(["Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT", ...lines].join("\n")).map(
        ({ text }) => text.split(":")[0] ?? "",
      );
    const line = (device: string, destination: string, mask: string): string =>
      `${device} ${destination} 00000000 0001 0 0 0 ${mask} 0 0 0`;
    expect(
      routes(line("eth0", "00000000", "00000000"), line("eth0", "0001A8C0", "00FFFFFF"), line("tri-tunnel", "0001F40A", "00FFFFFF")),
    ).toEqual([]);
    // 10.0.0.0/8 of a VPN, and 10.96.5.0/24 of an office.
    expect(routes(line("tun0", "0000000A", "000000FF"), line("eth1", "0005600A", "00FFFFFF"))).toEqual([
      "services have addresses of 10.96.0.0/16, which tun0, eth1 leads to as well",
      "pods have addresses of 10.244.0.0/14, which tun0 leads to as well",
    ]);
  });
});

test("a label of SELinux is refused where it would count", () => {
  const selinux = { user: "", role: "", type: "", level: "s0:c1" };
  expect(() => refuseLabel({ selinux }, { hasSelinux: false })).not.toThrow();
  expect(() => refuseLabel({}, { hasSelinux: true })).not.toThrow();
  expect(() => refuseLabel({ selinux }, { hasSelinux: true })).toThrow("leave out seLinuxOptions");
});
