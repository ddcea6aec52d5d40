import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { longCases } from "../kit/long.ts";
import { Lan, missingForMachines } from "../kit/machines.ts";
import { linkPackage, NPX } from "../kit/manual.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

/**
 * Whoever tries the commands of the first pages sends nothing to other machines. They run on a machine whose default route leads to a counter: whatever
 * would leave a laptop, a request for a name too, is in its set.
 */
const ROOT = resolve(import.meta.dirname, "../..");
const PAGES = ["README.md", ...longCases(["docs/setup/install.md"]), "docs/testing/faults.md"];
const MS_MAX = 900_000;
const ADDRESS = "10.78.0.1";

const missing = missingForMachines() ?? missingProgram("kubectl", "nft", "npx");

/** What is to be pasted or stands behind a prompt, and the commands in tables, in their order. */
function commandsIn(page: string): readonly string[] {
  let isShell = false;
  return readFileSync(join(ROOT, page), "utf8")
    .replace(/^## Faults for one client[\s\S]*/m, "")
    .split("\n")
    .flatMap((line) => {
      if (line.startsWith("```")) isShell = line === "```sh";
      // The packages are there, and these tests run already.
      else if (line.startsWith("$ ") || (isShell && !/^npm (ci|test|install)\b/.test(line)))
        return [line.replace(/^\$ /, "").replace(/ +#.*$/, "")];
      const [, first = ""] = line.split("|");
      return [...first.matchAll(/`((?:npx|npm) [^`]+)`/g)].map(([, command = ""]) => command);
    });
}
/** A terminal would stay with what `up` starts; a cluster of another size is another cluster. */
const inBackground = (command: string): string =>
  command.replace(
    /^npx trimast up (--masters .*)$/,
    "npm start -- $1 --detach --no-context --ports auto --data-dir other && npx trimast down --data-dir other",
  );

/** The README's examples have a bug each, so their commands end with 1. All other commands must succeed. */
const FINDINGS = {
  "examples/watcher.mjs": /skipped [1-9].* watch of jobs\/\*/,
  "examples/operator.mjs": /with the fault +rolebindings.*shop\/deployer +\(absent\)/,
};

/** A reader sees who leads, and types more slowly than an election ends. */
function asReaderTypes(command: string): string {
  if (command === "npx trimast resume m1") return "npx trimast resume m1 || npx trimast resume m2 || npx trimast resume m3";
  if (/ leader( follower| --for \S+)?$/.test(command)) return `npx trimast wait --for leader && ${command}`;
  return command;
}

if (lacks(missing)) test.skip("needs what this machine lacks: the run ends with the reason");
else {
  const directory = mkdtempSync(join(tmpdir(), "trimast-outgoing-"));
  let lan: Lan;
  // npm looks for a newer npm now and then.
  const run = (script: string, ...args: readonly string[]): Promise<string> =>
    lan.run("laptop", ["sh", "-c", `export npm_config_update_notifier=false; ${script}`, "sh", ...args], { cwd: directory });
  const nft = (...args: readonly string[]): string => {
    const [program = "", ...rest] = lan.inside("laptop", ["nft", ...args]);
    return execFileSync(program, rest, { encoding: "utf8" });
  };
  const left = (): readonly string[] =>
    [...nft("list", "set", "inet", "leaving", "seen").matchAll(/(?:tcp|udp) \. \S+ \. \S+/g)].map(String);

  beforeAll(async () => {
    lan = new Lan(directory);
    lan.add("laptop", ADDRESS);
    await run("ip route add default via 10.78.0.254");
    nft("add", "table", "inet", "leaving");
    nft("add", "set", "inet", "leaving", "seen", "{ type inet_proto . ipv4_addr . inet_service; flags dynamic; size 1000; }");
    nft("add", "chain", "inet", "leaving", "out", "{ type filter hook output priority 0; }");
    nft(
      "add",
      "rule",
      "inet",
      "leaving",
      "out",
      'oifname != "lo" meta l4proto { tcp, udp } add @seen { meta l4proto . ip daddr . th dport }',
    );
    linkPackage(directory);
    symlinkSync(join(ROOT, "examples"), join(directory, "examples"));
    writeFileSync(join(directory, "package.json"), JSON.stringify({ name: "laptop", scripts: { start: "trimast up" } }));
  });
  afterAll(async () => {
    await run(
      `${NPX}; npx trimast down; npx trimast down --data-dir other; for n in five blue green; do npx trimast reset --yes --name $n; done`,
    );
    await lan.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test("the counter sees what leaves", async () => {
    await run(`node -e 'require("node:dgram").createSocket("udp4").send("x", 9, "192.0.2.1", () => process.exit())'`);
    expect(left()).toEqual(["udp . 192.0.2.1 . 9"]);
    nft("flush", "set", "inet", "leaving", "seen");
  });

  test(
    "no command of the first pages sends anything to another machine",
    async () => {
      // Each page begins with all masters.
      const commands = PAGES.flatMap((page) => ["npx trimast up --detach && npx trimast start --all", ...commandsIn(page)]).map(
        inBackground,
      );
      expect(commands.length).toBeGreaterThan(20);
      expect(commands.filter((command) => command.includes("examples/"))).toHaveLength(Object.keys(FINDINGS).length);
      // Only this first command uses the real npx.
      await run("npx trimast up --detach");
      const prelude = [NPX, "export KUBECONFIG=.trimast/kubeconfig"];
      for (const command of commands) {
        // The page on several clusters uses the contexts in the user's own kubeconfig.
        const script = [...prelude, ...(/ --(name|context) /.test(command) ? ["unset KUBECONFIG"] : []), asReaderTypes(command)].join("; ");
        const output = await run('sh -c "$1" </dev/null 2>&1; printf "\\n%s" $?', script);
        const [, finding] = Object.entries(FINDINGS).find(([program]) => command.endsWith(program)) ?? [];
        expect.soft(output.split("\n").at(-1), `${command}\n${output}`).toBe(finding === undefined ? "0" : "1");
        if (finding !== undefined) expect(output).toMatch(finding);
        expect(left(), command).toEqual([]);
      }
      await run(`${NPX}; npx trimast open svc/kubernetes || true`);
      expect(left()).toEqual([]);
    },
    MS_MAX,
  );
}
