// An end-to-end run of the commands that a new user types, from `up` to `reset`, against an installed copy of the package.
import assert from "node:assert/strict";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { selfSigned } from "../../src/lib/pki/index.ts";
import { freePorts } from "../kit/ports.ts";
import { PROGRAM, type Project } from "./project.ts";

export interface JourneyOptions {
  /** The name or path of Node.js in the commands that `run` and `try` start. */
  readonly node: string;
  /** Further flags of the first `up`. */
  readonly up?: readonly string[];
  readonly container?: object;
  /** `whileRunning` is called while all masters of the first cluster are up, and `whileStopped` after `down`. */
  whileRunning?(): Promise<void>;
  whileStopped?(): Promise<void>;
  progress?(step: string): void;
}

export const CLIENT = "client.mjs";
export const copyClient = (project: Project): void => cpSync(join("test/journey", CLIENT), project.path(CLIENT));

/** Each of these arguments needs quoting or special handling in a shell or on Windows. */
export const ODD_ARGUMENTS = ["two words", 'a"b', "%PATH%", "$HOME", "a&b|c", "^(x)!", "", "ends\\", "ü"];

type Step = (project: Project, options: JourneyOptions) => Promise<unknown>;

const STEPS: Readonly<Record<string, Step>> = {
  up: async (project, { up = [] }) => assert.match(await project.trimast("up", "--detach", "--ports", "auto", ...up), /ready in/),
  rollout: (project, { container = { name: "web", image: "nginx" } }) =>
    project.node([CLIENT, "rollout", JSON.stringify(container)], { KUBECONFIG: ".trimast/kubeconfig" }),
  async kv(project) {
    await project.trimast("kv", "put", "grüße", "こんにちは");
    assert.equal((await project.trimast("kv", "get", "grüße", "-o", "value")).trim(), "こんにちは");
  },
  async "snapshot save"(project) {
    await project.trimast("snapshot", "save", "sicherung ü.db");
    assert.ok(JSON.parse(await project.trimast("snapshot", "status", "sicherung ü.db", "-o", "json")).revision > 1);
  },
  "the environment's own steps": async (_, { whileRunning }) => whileRunning?.(),
  async "kill leader"(project) {
    await project.trimast("wait", "--for", "leader", "--timeout", "2m");
    assert.match(await project.trimast("kill", "leader"), /0 acknowledged writes lost/);
  },
  async run(project, { node }) {
    const output = await project.trimast("run", "--masters", "1", "--nodes", "0", "--", node, CLIENT, "arguments", ...ODD_ARGUMENTS);
    assert.ok(output.includes(JSON.stringify(ODD_ARGUMENTS)), output);
  },
  async try(project, { node }) {
    // Under Wine, Node.js aborts in a hidden console unless it has a title.
    const program = [node, "--title=operator", CLIENT, "operator"];
    const output = await project.trimast("try", "--only", "kill", "--no-controllers", "--nodes", "0", "--", ...program);
    assert.match(output, /\b([1-9]) of \1 plans? passed/);
  },
  "kube-apiserver": kubeApiserver,
  down: async (project) => assert.match(await project.trimast("down"), /2 masters stopped/),
  "the environment's own steps without a cluster": async (_, { whileStopped }) => whileStopped?.(),
  async reset(project) {
    await project.trimast("reset", "--yes");
    assert.ok(!existsSync(project.path(".trimast")), "the data directory is left");
  },
  async "up again"(project) {
    await project.trimast("up", "--detach", "--ports", "auto", "--masters", "1", "--roles", "store");
    assert.match(await project.trimast("kv", "get", "grüße", "--count-only"), /^0\b/);
    await project.trimast("reset", "--yes");
  },
};

/** Starts `trimast kube-apiserver` on the cluster's store, as envtest would. */
async function kubeApiserver(project: Project): Promise<void> {
  const { masters } = JSON.parse(project.read(".trimast/cluster.json")).spec as { masters: { clientUrls: string[] }[] };
  const { certPem, keyPem } = selfSigned({ commonName: "api", dnsNames: [], ips: ["127.0.0.1"], usages: ["server"] });
  project.write("api.crt", certPem);
  project.write("api.key", keyPem);
  project.write("tokens.csv", "admin,admin,1,system:masters\n");
  const [port] = await freePorts(1);
  const flags = {
    "etcd-servers": masters.map(({ clientUrls }) => clientUrls[0]).join(),
    "etcd-prefix": "/envtest",
    "bind-address": "127.0.0.1",
    "secure-port": port,
    "tls-cert-file": "api.crt",
    "tls-private-key-file": "api.key",
    "token-auth-file": "tokens.csv",
    "service-account-issuer": "https://test",
    "service-account-signing-key-file": "api.key",
    "service-account-key-file": "api.key",
  };
  const server = project.start([PROGRAM, "kube-apiserver", ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)]);
  const died = server.ended.then(({ stderr }) => Promise.reject(new Error(`it has ended:\n${stderr}`)));
  await Promise.race([died, project.node([CLIENT, "ready", `${port}`, "api.crt"])]).finally(server.stop);
}

export async function travel(project: Project, options: JourneyOptions): Promise<void> {
  for (const [name, step] of Object.entries(STEPS)) {
    options.progress?.(name);
    await step(project, options).catch((error: Error) => {
      throw new Error(`at the step "${name}": ${error.message}`, { cause: error });
    });
  }
}
