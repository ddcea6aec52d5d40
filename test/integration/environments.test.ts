import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ENVIRONMENTS, type Environment } from "../journey/environments.ts";
import { CLIENT, copyClient, travel } from "../journey/journey.ts";
import { Project } from "../journey/project.ts";
import { folderFor } from "../kit/folder.ts";
import { HOME } from "../kit/home.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { cleanEnvironment, Lan } from "../kit/machines.ts";
import { lacks } from "../kit/needs.ts";
import { asUser, missingForNodeCluster, NO_ORDINARY_USER, NODE, ordinaryUser } from "../kit/node-cluster.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { testImage } from "../node/containers/machine.ts";

const JOURNEY_MS_MAX = 900_000;
const missingForRoot = missingForNodeCluster();
const ordinary = missingForRoot === undefined ? ordinaryUser() : undefined;
const MISSING = {
  any: undefined,
  root: missingForRoot,
  ordinary: missingForRoot ?? (ordinary === undefined ? NO_ORDINARY_USER : undefined),
};

/** This container becomes ready only if a non-root user can enter its root filesystem and read the files that the node provides. */
const NOT_ROOT = {
  name: "web",
  image: "test:1",
  imagePullPolicy: "Never",
  securityContext: { runAsUser: 1000, runAsGroup: 1000 },
  command: ["sh", "-c", "cat /etc/resolv.conf /etc/hosts /etc/hostname /var/run/secrets/*/*/namespace >/dev/null && exec httpd -f -p 8080"],
  readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
};

/** Without a subordinate UID range, a rootless node can run containers only as their root user. */
const ONLY_ROOT = { ...NOT_ROOT, securityContext: {} };
const hasIdRange = (): boolean => existsSync("/etc/subuid") && readFileSync("/etc/subuid", "utf8").trim() !== "";

async function play({ user, folder, umask, variables, prepare, whileRunning, whileStopped }: Environment): Promise<void> {
  const base = folderFor("trimast-env-");
  for (const name of ["home", "tmp"]) mkdirSync(join(base, name));
  prepare?.(base);
  const lan = user === "any" ? undefined : new Lan(base);
  onTestFinished(() => lan?.close());
  lan?.add("node", NODE);
  const onMachine = (command: readonly string[]) => lan?.inside("node", command) ?? command;
  const asRoot = new Project(join(base, folder), { node: onMachine([process.execPath]), env: cleanEnvironment() });

  const [proxyPort] = await freePorts(1);
  const own = { [HOME]: join(base, "home"), TMPDIR: join(base, "tmp"), ...variables({ base, proxy: `http://127.0.0.1:${proxyPort}` }) };
  const inherited = Object.entries(cleanEnvironment()).filter(([name]) => !/proxy|^XDG_|^KUBECONFIG$/i.test(name));
  const asOwner = user === "ordinary" ? ["setpriv", ...asUser(ordinary as number)] : [];
  const masked = umask === undefined ? [] : ["sh", "-c", `umask ${umask} && exec "$@"`, "sh"];
  const node = onMachine([...asOwner, ...masked, process.execPath]);
  const project = new Project(asRoot.directory, { node, env: { ...Object.fromEntries(inherited), ...own } });
  project.install();
  copyClient(project);
  if (lan !== undefined) project.write("image.tar", testImage());
  if (user === "ordinary") execFileSync("chown", ["-hR", `${ordinary}`, base]);
  onTestFinished(() => project.close());

  const proxied = join(base, "proxied");
  // The proxy must outlive the whole journey, which on a busy machine takes longer than a single command may.
  project.start([CLIENT, "proxy", `${proxyPort}`, proxied], {}, JOURNEY_MS_MAX);
  await until("the proxy listens", () => existsSync(proxied));
  await travel(project, {
    node: process.execPath,
    ...(lan && {
      up: ["--runtime", "containers", "--images", "image.tar"],
      container: user === "root" || hasIdRange() ? NOT_ROOT : ONLY_ROOT,
    }),
    whileRunning: async () => whileRunning?.(project, asRoot),
    whileStopped: async () => whileStopped?.(project),
  });
  expect(readFileSync(proxied, "utf8")).toBe("");

  // This shows that the proxy variables were in effect, and that a remote store is reached through the proxy, as with etcdctl.
  const { stderr } = await project.attempt("kv", "get", "a", "--endpoints", "store.invalid:2379", "--timeout", "60s");
  expect(stderr).toMatch(/_proxy sends this connection through a proxy.*add store\.invalid to no_proxy/i);
  expect(readFileSync(proxied, "utf8")).toMatch(/^(store\.invalid:2379\n)+$/);
}

// The journey of an ordinary user has containers too, so if it can run, that of root repeats most of it.
const isPlayed = ({ user }: Environment): boolean => IS_LONG_RUN || user !== "root" || MISSING.ordinary !== undefined;

for (const [name, environment] of Object.entries(ENVIRONMENTS).filter(([, each]) => isPlayed(each)))
  test.skipIf(lacks(MISSING[environment.user]))(name, () => play(environment), JOURNEY_MS_MAX);
