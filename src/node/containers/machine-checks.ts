import { existsSync, readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { cgroups, delegatedControllers } from "../../lib/host/cgroups/index.ts";
import { findProgram, packageOf, tryProgram } from "../../lib/host/programs/index.ts";
import { CONNECTION_FILES, connectionProblem, ROUTE_PROTOCOL } from "../../networking/network/index.ts";
import { checkProfiles } from "./apparmor.ts";
import { MORE_USERS } from "./available-user.ts";
import { checkNfs } from "./nfs-check.ts";
import { checkRoutes } from "./route-checks.ts";
import { checkSharing } from "./sharing.ts";

/** One thing that containers use here. */
export interface MachineCheck {
  /** `bad`: no container runs without it; `limited`: containers run, and something does not work. */
  readonly level: "ok" | "limited" | "bad";
  readonly text: string;
  /** One command that mends it. */
  readonly fix?: string;
}

/** Programs, by package. */
const PACKAGES: readonly { readonly programs: readonly [string, ...string[]]; readonly without?: string }[] = [
  { programs: ["conmon"] },
  { programs: ["ip"] },
  { programs: ["unshare", "nsenter", "mount", "umount"] },
  { programs: ["perl"], without: "terminals and port-forward do not work" },
  { programs: ["nft"], without: "services are slow, and network policies do not hold" },
];
const LIMITS = ["memory", "cpu", "pids"] as const;

/** What this machine can do for nodes that run containers without an engine, as the user of this process. */
export async function checkMachine(): Promise<readonly MachineCheck[]> {
  if (process.platform !== "linux")
    return [{ level: "limited", text: "containers run on Linux alone: use a virtual machine, or WSL on Windows" }];
  const isRoot = process.getuid?.() === 0;
  const ofUser = isRoot
    ? [
        limits(),
        checkNfs((name) => findProgram(name) !== undefined),
        ...checkRoutes(readRoutes(), await readOwnRanges()),
        ...checkSharing(),
        ...checkProfiles((name) => findProgram(name) !== undefined),
      ]
    : [...(await namespaces()), ...checkUserLimits(delegatedControllers(), lingers())];
  return [...checkPrograms((name) => findProgram(name) !== undefined), overlay(), ...connections(), ...ofUser];
}
/** Those of ordinary users' nodes are in a network of their own. */
const readRoutes = (): string => (existsSync(ROUTES) ? readFileSync(ROUTES, "utf8") : "");
const ROUTES = "/proc/net/route";
/** Uses `ip route`, because /proc/net/route does not show which program added a route. */
async function readOwnRanges(): Promise<readonly string[]> {
  const { stdout } = await tryProgram("ip", ["route", "show", "proto", ROUTE_PROTOCOL]).catch(() => ({ stdout: "" }));
  return stdout.split("\n").map((line) => line.split(" ")[0] ?? "");
}
function lingers(): boolean {
  try {
    return existsSync(join("/var/lib/systemd/linger", userInfo().username));
  } catch {
    // A user without a name has no such file.
    return false;
  }
}
const NO_LIMITS = "limits of memory and processor do not hold for the containers of an ordinary user";
const DELEGATE_ALL =
  "sh -c 'mkdir -p /etc/systemd/system/user@.service.d && printf \"[Service]\\nDelegate=cpu cpuset io memory pids\\n\" > /etc/systemd/system/user@.service.d/delegate.conf && systemctl daemon-reload'";

/** `controllers`: what systemd delegates to the user; `lingers`: the user's processes go on after a logout. */
export function checkUserLimits(controllers: readonly string[] | undefined, lingers: boolean): readonly MachineCheck[] {
  if (controllers === undefined || !controllers.includes("memory")) return [{ level: "limited", text: NO_LIMITS }];
  const missing = LIMITS.filter((name) => !controllers.includes(name));
  return [
    missing.length === 0
      ? { level: "ok", text: `cgroups with ${LIMITS.join(", ")}, delegated by systemd` }
      : {
          level: "limited",
          text: `systemd does not delegate ${missing.join(", ")}: such limits do not hold; log in anew after the fix`,
          fix: DELEGATE_ALL,
        },
    ...(lingers ? [] : [{ level: "limited", text: "pods end when you log out", fix: "loginctl enable-linger $(id -un)" } as const]),
  ];
}

export const checkPrograms = (has: (program: string) => boolean): readonly MachineCheck[] => [
  runtimeProgram(has),
  ...PACKAGES.map((one) => fromPackage(one, has)),
];
function runtimeProgram(has: (program: string) => boolean): MachineCheck {
  const found = ["crun", "runc"].filter(has);
  return found.length > 0
    ? { level: "ok", text: found.join(" and ") }
    : { level: "bad", text: "neither runc nor crun is installed", fix: "apt-get install runc" };
}

function fromPackage({ programs, without }: (typeof PACKAGES)[number], has: (program: string) => boolean): MachineCheck {
  const missing = programs.filter((program) => !has(program));
  if (missing.length === 0) return { level: "ok", text: programs.join(", ") };
  const why = without === undefined ? "" : `: ${without}`;
  return {
    level: without === undefined ? "bad" : "limited",
    text: `${missing.join(", ")} missing${why}`,
    fix: `apt-get install ${packageOf(programs[0])}`,
  };
}

function overlay(): MachineCheck {
  return /\toverlay$/m.test(readFileSync("/proc/filesystems", "utf8"))
    ? { level: "ok", text: "overlayfs" }
    : { level: "limited", text: "no overlayfs: each container gets a copy of its image", fix: "modprobe overlay" };
}

/** There is such a table where addresses are translated, as they are for services. */
function connections(): readonly MachineCheck[] {
  const read = (file: string): number => (existsSync(file) ? Number(readFileSync(file, "utf8")) : 0);
  const problem = connectionProblem({ count: read(CONNECTION_FILES.count), max: read(CONNECTION_FILES.max) || Number.POSITIVE_INFINITY });
  return problem === undefined ? [] : [{ level: "limited", ...problem }];
}

function limits(): MachineCheck {
  const missing = LIMITS.filter((name) => !cgroups.hasController(name));
  return missing.length === 0
    ? { level: "ok", text: `cgroups with ${LIMITS.join(", ")}` }
    : { level: "limited", text: `cgroups lack ${missing.join(", ")}: such limits do not hold` };
}

/** Settings of the kernel that keep ordinary users from making namespaces, with the value that lets them. */
const SETTINGS = [
  { name: "kernel.unprivileged_userns_clone", forbids: "0", allows: "1" },
  { name: "kernel.apparmor_restrict_unprivileged_userns", forbids: "1", allows: "0" },
  { name: "user.max_user_namespaces", forbids: "0", allows: "15000" },
] as const;

async function namespaces(): Promise<readonly MachineCheck[]> {
  const make = async (...options: readonly string[]): Promise<boolean> =>
    (await tryProgram("unshare", ["--user", "--map-root-user", ...options, "true"]).catch(() => ({ exitCode: 1 }))).exitCode === 0;
  if (!(await make("--net", "--mount"))) {
    const setting = SETTINGS.find(({ name, forbids }) => readSetting(name) === forbids);
    const fix = setting && `sysctl -w ${setting.name}=${setting.allows}`;
    return [{ level: "bad", text: "ordinary users may not make namespaces", ...(fix === undefined ? {} : { fix }) }];
  }
  const works: MachineCheck = { level: "ok", text: "namespaces of ordinary users" };
  if (await make("--map-auto")) return [works, { level: "ok", text: "images with several users" }];
  const fix = findProgram("newuidmap") === undefined ? "apt-get install uidmap" : MORE_USERS;
  return [works, { level: "limited", text: "containers have no other user than root", fix }];
}
function readSetting(name: string): string | undefined {
  const path = `/proc/sys/${name.replaceAll(".", "/")}`;
  return existsSync(path) ? readFileSync(path, "utf8").trim() : undefined;
}
