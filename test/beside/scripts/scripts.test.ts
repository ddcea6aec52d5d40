// Needs Linux: the scripts read descriptors' modes from /proc.
// Plays cases.ts on Trimast's programs. If PEERS names a folder with etcd and etcdctl 3.7 or kube-apiserver, it plays them on those too.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestCa } from "../../kit/certificates.ts";
import { launchEtcd } from "../../kit/etcd-member.ts";
import { missingProgram } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { freePorts } from "../../kit/ports.ts";
import { stopProcess } from "../../kit/processes.ts";
import { TRIMAST } from "../etcdctl/programs.ts";
import { APISERVER_CASES, ETCD_CASES, ETCDCTL_CASES } from "./cases.ts";

const PEERS = process.env["PEERS"];
const PRELUDE = readFileSync("test/beside/scripts/prelude.sh", "utf8");
const SOCKET = "store:0";
const SCRIPT_MS_MAX = 150_000;
const CASES = { etcd: ETCD_CASES, etcdctl: ETCDCTL_CASES, "kube-apiserver": APISERVER_CASES };

describe.skipIf(lacks(missingProgram("bash", "curl", "setsid")))("in a script", { timeout: SCRIPT_MS_MAX + 10_000 }, () => {
  let folder: string;
  let authorities: readonly TestCa[] = [];
  let store: ChildProcess | undefined;
  let variables: NodeJS.ProcessEnv;

  /** Returns what the script printed, with single spaces between the words, and its standard error. */
  async function play(script: string, programs: string, server = "etcd"): Promise<{ readonly words: string; readonly stderr: string }> {
    const cwd = mkdtempSync(join(folder, "case-"));
    symlinkSync(join(folder, SOCKET), join(cwd, SOCKET));
    const [own, peer] = await freePorts(2);
    const PATH = [programs, dirname(process.execPath), process.env["PATH"]].join(delimiter);
    const env = { ...variables, PATH, HOME: cwd, SERVER: server, OWN_PORT: `${own}`, PEER_PORT: `${peer}` };
    const shell = spawn("bash", ["-c", `${PRELUDE}\n${script}`], {
      cwd,
      env,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
      timeout: SCRIPT_MS_MAX,
    });
    // The shell's group still has the readers and writers of its pipes.
    shell.once("exit", () => spawn("bash", ["-c", `kill -9 -- -${shell.pid}`], { stdio: "ignore" }));
    const [stdout, stderr] = await Promise.all([shell.stdout.toArray(), shell.stderr.toArray(), once(shell, "exit")]);
    return { words: stdout.join("").trim().split(/\s+/).join(" "), stderr: stderr.join("") };
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "trimast-scripts-"));
    for (const name of ["etcd", "etcdctl"]) symlinkSync(TRIMAST, join(folder, name));
    writeFileSync(join(folder, "kube-apiserver"), `#!/bin/sh\nexec node '${TRIMAST}' kube-apiserver "$@"\n`, { mode: 0o755 });
    const [ca, other] = [new TestCa(), new TestCa("other")];
    authorities = [ca, other];
    const { certFile, keyFile } = ca.issue("server");
    const [port, tlsPort, peerPort] = await freePorts(3);
    variables = { PORT: `${port}`, TLS_PORT: `${tlsPort}`, SOCKET, CA: ca.caFile, CERT: certFile, KEY: keyFile, OTHER_CERT: other.caFile };
    const endpoint = `http://127.0.0.1:${port},https://127.0.0.1:${tlsPort},unix://${SOCKET}`;
    const member = { name: "shared", dataDir: "data", endpoint, peerUrl: `http://127.0.0.1:${peerPort}` };
    store = launchEtcd([process.execPath, TRIMAST, "etcd"], member, ["--cert-file", certFile, "--key-file", keyFile], { cwd: folder });
    expect(await play("await etcdctl $AT put ready yes", folder)).toMatchObject({ words: "" });
  }, SCRIPT_MS_MAX);

  afterAll(async () => {
    await stopProcess(store);
    for (const ca of authorities) ca.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  for (const [program, cases] of Object.entries(CASES)) {
    const hasOriginal = PEERS !== undefined && existsSync(join(PEERS, program));
    for (const { name, script, prints, original = prints } of cases) {
      const check = (expected: string, programs?: string) => async () => {
        const { words, stderr } = await play(script, programs ?? folder, program);
        expect(words, stderr).toBe(expected);
      };
      test(`Trimast's ${program} ${name}`, check(prints));
      if (hasOriginal) test(`the original ${program} ${name}`, check(original, PEERS));
    }
  }

  test("up survives nohup's hangup of its group, and run passes a hangup on", async () => {
    const script = `trimast() { exec setsid nohup node '${TRIMAST}' "$@" --masters 1 --roles store; }
      trimast up --ports auto >log 2>&1 & await node '${TRIMAST}' kv put a b
      kill -HUP -- -$!; sleep 1; node '${TRIMAST}' etcdctl get a; kill $!; wait $!; echo $?
      nohup node '${TRIMAST}' run --masters 1 --roles store -- sh -c 'trap "exit 9" HUP; echo >started; sleep 60 & wait' >log 2>&1 &
      await test -s started; kill -HUP $!; wait $!; echo $?`;
    expect((await play(script, folder)).words).toBe("a b 130 9");
  });
});
