// Tier long: it chains moves to and from etcd, which etcd-move.test.ts and kube-apiserver.test.ts test in parts.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clientProgram, NEWEST_CLIENT } from "../kit/clients.ts";
import { Workshop } from "../kit/command-line.ts";
import { has } from "../kit/etcd.ts";
import { missingLinux, missingProgram, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";

/** docs/kubernetes/migration.md, command by command, with the programs of etcd and Kubernetes. Its machines are addresses of loopback here. */

const PAGE = readFileSync(resolve(import.meta.dirname, "../../docs/kubernetes/migration.md"), "utf8");
const BLOCKS = [...PAGE.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, text]) => text as string);
/** What scripts/clients.ts brought. */
const BROUGHT = resolve(".clients/control-plane/bin");
const PROGRAMS = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] as const;
const programOf = (name: string): string => (existsSync(resolve(BROUGHT, name)) ? resolve(BROUGHT, name) : name);
const UTILITY = has("etcdutl", ["version"]) ? "etcdutl" : "etcdctl";
const KUBECTL = clientProgram("kubectl", NEWEST_CLIENT) ?? "kubectl";
const missing =
  // Other systems give loopback one address.
  missingLinux() ??
  missingProgram("etcd", "etcdctl", "openssl") ??
  missingUnless(has(KUBECTL, ["version", "--client"]), "kubectl") ??
  missingUnless(
    PROGRAMS.every((name) => has(programOf(name))),
    "kube-apiserver",
  );
const READY_MS_MAX = 180_000;

describe.skipIf(lacks(missing))("a cluster grows and comes back", () => {
  let at: Workshop;
  let port: string;
  const running: ChildProcess[] = [];

  beforeAll(async () => {
    at = new Workshop();
    mkdirSync(at.path("bin"));
    const program = process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../dist/trimast.js");
    at.write("bin/trimast", `#!/bin/sh\nexec ${process.execPath} ${program} "$@"\n`);
    chmodSync(at.path("bin/trimast"), 0o755);
    for (const name of PROGRAMS) if (programOf(name) !== name) symlinkSync(programOf(name), at.path("bin", name));
    if (UTILITY !== "etcdutl") symlinkSync(execFileSync("which", [UTILITY], { encoding: "utf8" }).trim(), at.path("bin/etcdutl"));
    if (KUBECTL !== "kubectl") symlinkSync(resolve(KUBECTL), at.path("bin/kubectl"));
    await at.done("up", "--detach", "--ports", "auto", "--data-dir", at.path(".trimast"));
    port = /https:\/\/127\.0\.0\.1:(\d+)/.exec(at.read(".trimast/kubeconfig"))?.[1] ?? "";
  }, READY_MS_MAX);
  afterAll(async () => {
    end();
    await at.close();
  });

  const env = (): NodeJS.ProcessEnv => ({
    ...process.env,
    PATH: `${at.path("bin")}${delimiter}${process.env["PATH"]}`,
    KUBECONFIG: at.path(".trimast/kubeconfig"),
    NO_COLOR: "1",
  });
  /** A block of the page, for this machine. */
  function commandsOf(begins: string): string {
    const block = BLOCKS.find((text) => text.startsWith(begins));
    if (block === undefined) throw new Error(`docs/kubernetes/migration.md has no commands that begin with: ${begins}`);
    return block.replaceAll(/http:\/\/10\.0\.0\./g, "http://127.0.0.1").replaceAll("6443", port);
  }
  const run = (commands: string, directory = at.directory): string =>
    execFileSync("bash", ["-ec", commands], { cwd: directory, env: env(), encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
  function begin(commands: string, directory = at.directory): void {
    running.push(spawn("bash", ["-ec", commands], { cwd: directory, env: env(), stdio: "ignore", detached: true }));
  }
  /** With the programs that they started. */
  function end(): void {
    for (const { pid } of running.splice(0)) {
      try {
        process.kill(-(pid ?? 0), "SIGKILL");
      } catch {
        // It ended by itself.
      }
    }
  }
  const kubectl = (args: string): string => run(`kubectl ${args}`);
  const LISTED = "namespaces,deployments,replicasets,pods,services,configmaps,secrets,serviceaccounts,jobs,clusterroles,hats";
  const objects = (): readonly string[] =>
    kubectl(`get ${LISTED} -A -o jsonpath='{range .items[*]}{.kind} {.metadata.name} {.metadata.uid}{"\\n"}{end}'`)
      .split("\n")
      .filter((line) => line !== "" && !line.includes("token-tracking"))
      .toSorted();
  const apiAnswers = () => until("the API answers", () => kubectl("get --raw /readyz").includes("ok"), READY_MS_MAX);

  test(
    "with every object, to etcd and Kubernetes, to our API in front of etcd, and home",
    async () => {
      at.write("hats.yaml", HATS);
      kubectl("apply -f hats.yaml");
      await until("hats are served", () => kubectl(`create -f - <<< '${HAT}'`) !== "");
      kubectl("create deployment web --image=nginx --replicas=2");
      kubectl("expose deployment web --port=80");
      kubectl("create secret generic words --from-literal=a=b");
      kubectl("create job once --image=busybox -- true");
      kubectl("rollout status deployment web --timeout=60s");
      await until("the job ended", () => kubectl("get job once -o jsonpath={.status.succeeded}") === "1");
      const token = kubectl("create token default").trim();
      const before = objects();

      run(commandsOf("trimast snapshot save"));
      for (const i of [1, 2, 3]) {
        mkdirSync(at.path(`machine-${i}`));
        copyFileSync(at.path("grow.db"), at.path(`machine-${i}`, "grow.db"));
        begin(commandsOf("NAME=e1").replace("NAME=e1 IP=10.0.0.1", `NAME=e${i} IP=127.0.0.1${i}`), at.path(`machine-${i}`));
      }
      begin(commandsOf("PKI=.trimast/pki\nkube-apiserver"));
      await apiAnswers();
      expect(objects().filter((line) => before.includes(line))).toEqual(before);
      expect(kubectl(`--token ${token} auth whoami -o jsonpath={.status.userInfo.username}`)).toMatch(/kubernetes-admin|default:default/);
      // Kubernetes' own controllers take over what ours began.
      kubectl("scale deployment web --replicas=3");
      await until("a third pod", () => kubectl("get pods -l app=web -o name").trim().split("\n").length === 3, READY_MS_MAX);
      run(commandsOf("kubectl delete"));
      const grown = objects();

      // The control plane ends; the etcds stay.
      const [controlPlane] = running.splice(3);
      process.kill(-(controlPlane?.pid ?? 0), "SIGKILL");
      begin(commandsOf("trimast apiserver"));
      await apiAnswers();
      expect(objects().filter((line) => grown.includes(line))).toEqual(grown);

      run(commandsOf("PKI=.trimast/pki\netcdctl").replace("trimast snapshot restore", "trimast snapshot restore --ports auto"));
      end();
      copyFileSync(at.path("back/kubeconfig"), at.path(".trimast/kubeconfig"));
      await apiAnswers();
      expect(objects().filter((line) => grown.includes(line))).toEqual(grown);
      await at.done("down", "--data-dir", at.path("back"));
    },
    READY_MS_MAX * 4,
  );
});

const HATS = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: hats.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: hats, singular: hat, kind: Hat }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
`;
const HAT = '{"apiVersion":"example.com/v1","kind":"Hat","metadata":{"name":"bowler"},"size":58}';
