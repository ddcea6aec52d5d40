// A command that starts processes exits with 3 if one of them has ended, and with 0 if they only wait for others.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { resolve } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { until } from "../kit/until.ts";

const D = ["--data-dir", "d"] as const;
const UP = ["up", "--detach", "--no-context", "--ports", "auto", ...D] as const;

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

const pidOf = (name: string): number => at.clusterFile("d").masters.find((master) => master.name === name)?.pid ?? Number.NaN;

/** Runs a command, and kills the master that it names first in a line of this form. */
async function runAndKill(args: readonly string[], line: RegExp, choose = (name: string): string => name) {
  const child = spawn(process.execPath, [resolve("dist/trimast.js"), ...args], {
    cwd: at.directory,
    env: { ...process.env, NO_COLOR: "1" },
  });
  let [stdout, stderr, killed] = ["", "", ""];
  child.stderr.on("data", (text: Buffer) => (stderr += text));
  child.stdout.on("data", (text: Buffer) => {
    stdout += text;
    const name = line.exec(stdout)?.[1];
    if (name === undefined || killed !== "") return;
    killed = choose(name);
    process.kill(pidOf(killed), "SIGKILL");
  });
  const [code] = await once(child, "close");
  return { code, stderr, killed };
}

test("nodes that end: restart, start --all and up exit with 3, and start the others", async () => {
  await at.done(...UP, "--masters", "1", "--nodes", "0");
  const broken = { first: 1, count: 1, stages: [{ name: "s.yaml", text: "kind: Cat" }] };
  at.write("d/cluster.json", JSON.stringify({ ...at.clusterFile("d"), addedNodes: [broken, { first: 2, count: 1, stages: [] }] }));
  const ended = { code: 3, stderr: expect.stringMatching(/s\.yaml:1:1.*TE0404 nodes-1 exited after starting.*logs\/nodes-1\.log/s) };
  expect(await at.run(["restart", "--rolling", ...D])).toMatchObject({ ...ended, stdout: expect.stringContaining("node-2 joined") });
  expect(await at.run(["start", "--all", ...D])).toMatchObject(ended);
  await at.done("down", ...D);
  expect(await at.run(UP)).toMatchObject({ code: 3, stderr: expect.stringContaining("s.yaml:1:1") });
});

if (IS_LONG_RUN)
  test("a master that ends: up, start --all and restart exit with 3; one that waits for a majority is no failure", async () => {
    // This registers the data directory with the workshop, which stops its processes after the test.
    await at.run(["status", ...D]);
    const expectEnded = ({ code, stderr, killed }: Awaited<ReturnType<typeof runAndKill>>): void =>
      expect([code, stderr]).toEqual([3, expect.stringContaining(`TE0404 ${killed} exited after starting`)]);
    // Each command has more to do after the line: the nodes start, or the next master.
    const follower = (leader: string): string => (leader === "m3" ? "m2" : "m3");
    expectEnded(await runAndKill([...UP, "--nodes", "20", "--json"], /"event":"ready".*"leader":"(m\d)"/, follower));
    await at.done("down", ...D);

    expect(await at.run(["start", "m1", ...D])).toMatchObject({ code: 0, stdout: expect.stringContaining("NO QUORUM") });
    await at.done("start", "m2", ...D);
    await at.done("wait", "--for", "quorum", ...D);
    expectEnded(await runAndKill(["start", "--all", ...D], /(m3) started/));

    await at.done("start", "m3", ...D);
    expectEnded(await runAndKill(["restart", "--rolling", ...D], /(m\d) restarted/));
  });

test("beside a foreground up, start exits with 3 and names the log of a master that cannot listen", async () => {
  const up = at.run([...UP.filter((flag) => flag !== "--detach"), "--roles", "store"]);
  await until("it has a quorum", async () => (await at.run(["wait", "--for", "quorum", ...D])).code === 0);
  await at.done("kill", "m2", ...D);
  const { port } = new URL(JSON.parse(at.read("d/cluster.json")).spec.masters[1].clientUrls[0]);
  const holder = createServer((socket) => socket.destroy()).listen(Number(port), "127.0.0.1");
  await once(holder, "listening");
  const started = await at.run(["start", "m2", ...D]);
  holder.close();
  await at.done("down", ...D);
  await up;
  expect(started).toMatchObject({ code: 3, stderr: expect.stringMatching(/TE0404 m2 exited after starting.*logs\/m2\.log/s) });
});
