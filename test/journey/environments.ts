import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "vitest";
import { until } from "../kit/until.ts";
import { Project } from "./project.ts";

/** A combination of quirks of users' machines. Each environment has several, so that a few end-to-end runs cover them all. */
export interface Environment {
  /** "any" runs as the current user. The others need root, and run containers in a network namespace. */
  readonly user: "any" | "root" | "ordinary";
  readonly folder: string;
  readonly umask?: string;
  /** `base` is the project's parent directory. */
  variables(place: { readonly base: string; readonly proxy: string }): Readonly<Record<string, string>>;
  prepare?(base: string): void;
  whileRunning?(project: Project, asRoot: Project): Promise<void>;
  whileStopped?(project: Project): Promise<void>;
}

/** The test creates its own null device, because a bug could replace the real /dev/null with a file. */
const NULL_DEVICE = "null";
const HAS_CONTEXT = /^current-context: "?trimast-/m;
const beside = (project: Project, name: string): string => project.path(`../${name}`);

export const ENVIRONMENTS: Readonly<Record<string, Environment>> = {
  "a copied folder with blanks, another locale, proxies in both cases, and rotated logs": {
    user: "any",
    folder: "Meine Projekte (neu) – 日本語",
    variables: ({ proxy }) => ({
      HTTPS_PROXY: proxy,
      http_proxy: proxy,
      grpc_proxy: proxy,
      NO_PROXY: "example.com",
      // Node.js 24 then sends the requests of its global agent to the proxy.
      NODE_USE_ENV_PROXY: "1",
      KUBECONFIG: ["", "kube/absent", "kube/config", ""].join(delimiter),
      LANG: "tr_TR.UTF-8",
      LC_ALL: "tr_TR.UTF-8",
      TZ: "Asia/Kathmandu",
      // These variables make the `yaml` library print everything that it parses, including private keys.
      LOG_STREAM: "stdout",
      LOG_TOKENS: "1",
    }),
    async whileRunning(project) {
      expect(project.read("kube/config")).toMatch(HAS_CONTEXT);
      expect(await project.trimast("up", "--detach", "--ports", "auto")).toMatch(/^\s*\S+ already running[^\n]*\n[^\n]*\n$/);
      expect((await project.attempt("doctor")).stdout).toContain("Trimast reaches this machine and its cluster directly");
      await workInCopy(project);
    },
    async whileStopped(project) {
      for (const name of ["logs/m1.log.1", "logs/nodes-1.log.1", "audit-127.0.0.1-6443.log", "m1/audit.log", "m1/audit.log.2"])
        project.write(`.trimast/${name}`, "old");
    },
  },
  "root with umask 077, lower-case proxies, and a null device as KUBECONFIG": {
    user: "root",
    folder: "le café",
    umask: "077",
    variables: ({ base, proxy }) => ({ http_proxy: proxy, https_proxy: proxy, no_proxy: "localhost", KUBECONFIG: join(base, NULL_DEVICE) }),
    prepare: (base) => void execFileSync("mknod", ["-m", "666", join(base, NULL_DEVICE), "c", "1", "3"]),
    async whileRunning(project) {
      const device = beside(project, NULL_DEVICE);
      expect(await project.attempt("snapshot", "save", device)).toMatchObject({
        code: 2,
        stderr: expect.stringContaining("not a regular file"),
      });
      expect([statSync(device).isCharacterDevice(), statSync(device).mode & 0o777]).toEqual([true, 0o666]);
    },
  },
  "an ordinary user with umask 027, a long path, a cleaned /tmp, a read-only kubeconfig, and a run with sudo": {
    user: "ordinary",
    folder: `größe #1 50%: ${"and a long name ".repeat(5)}`.trim(),
    umask: "027",
    variables: ({ base, proxy }) => ({
      HTTP_PROXY: proxy,
      HTTPS_PROXY: proxy,
      KUBECONFIG: [join(base, "home/config"), join(base, "read-only/config")].join(delimiter),
      LANG: "C",
    }),
    prepare(base) {
      mkdirSync(join(base, "read-only"));
      chmodSync(join(base, "read-only"), 0o555);
      // The file keeps root's group when the ordinary user gets it, as it does after `sudo chown`.
      execFileSync("touch", [join(base, "home/config")]);
    },
    async whileRunning(project, asRoot) {
      expect(project.read("../home/config")).toMatch(HAS_CONTEXT);
      const sockets = readdirSync(beside(project, "tmp")).filter((name) => name.endsWith(".sock"));
      // Each master has one, and so does the supervisor.
      expect(sockets).toHaveLength(4);
      for (const name of sockets) rmSync(beside(project, `tmp/${name}`));
      await until("the sockets are back", () => sockets.every((name) => existsSync(beside(project, `tmp/${name}`))));
      await project.trimast("wait", "--for", "quorum");
      await runWithSudo(project, asRoot);
    },
  },
};

async function workInCopy(original: Project): Promise<void> {
  const copy = new Project(beside(original, "copy"), original.shell);
  copy.install();
  // The store removes files while they are copied, and sockets cannot be copied.
  await until("it is copied", () => {
    cpSync(original.path(".trimast"), copy.path(".trimast"), { recursive: true, filter: (path) => !path.endsWith(".sock") });
    return true;
  });
  const refusal = (words: string) => ({ code: 1, stderr: expect.stringContaining(words) });
  expect(await copy.attempt("kv", "put", "grüße", "from the copy")).toMatchObject(refusal("no master runs in .trimast"));
  expect(await copy.attempt("kubectl", "delete", "deployment", "web")).toMatchObject(refusal("no master runs"));
  expect(await copy.attempt("kubeconfig", "--for", "ann", "--role", "view")).toMatchObject(refusal("no master runs"));
  expect(await copy.attempt("token", "create", "--worker")).toMatchObject(refusal("is a copy of"));
  for (const verb of ["start", "restart", "rejoin"]) expect(await copy.attempt(verb, "m1")).toMatchObject(refusal("is a copy of"));
  expect((await copy.attempt("verify")).stdout).toContain("cluster.json is intact");
  expect(await copy.trimast("down")).toContain("nothing runs");
  expect((await copy.attempt("up", "--detach", "--ports", "auto")).stderr).toContain("This directory is a copy of");
  rmSync(copy.path(".trimast/cluster.json"));
  expect(await copy.trimast("down")).toContain("nothing runs");
  await copy.trimast("reset", "--yes");
  expect(await original.trimast("status")).toContain("3 of 3");
}

async function runWithSudo(project: Project, asRoot: Project): Promise<void> {
  const place = ["--data-dir", "of-root"];
  await asRoot.trimast("up", "--detach", "--ports", "auto", "--masters", "1", "--roles", "store", ...place);
  await asRoot.trimast("down", ...place);
  for (const verb of ["status", "down", "up"]) expect((await project.attempt(verb, ...place)).stderr).toContain("TE0116");
  await asRoot.trimast("reset", "--yes", ...place);
}
