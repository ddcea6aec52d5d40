import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { has } from "../kit/etcd.js";
import { Lan, missingForMachines } from "../kit/machines.js";
import { missingProgram } from "../kit/missing.js";
import { lacks } from "../kit/needs.js";

/**
 * Whoever tries the commands of the first pages sends nothing to other machines. They run on a machine whose default route leads to a counter: whatever
 * would leave a laptop, a request for a name too, is in its set.
 */
const ROOT = resolve(import.meta.dirname, "../..");
const PAGES = ["README.md", "docs/getting-started.md", "docs/faults.md"];
const MS_MAX = 300_000;
const ADDRESS = "10.78.0.1";

/** npx is one more start of Node.js and npm, and does the same for each: only the first command uses the real one. */
const NPX = `npx() { program=$1; shift; "node_modules/.bin/$program" "$@"; }`;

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
/** A terminal would stay with what `npm start` starts; a cluster of another size is another cluster. */
const inBackground = (command: string): string =>
  command.replace(/^npm start -- (.*)$/, "npm start -- $1 --detach --ports auto --data-dir other && npx trimast down --data-dir other");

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
    // As `npm install` leaves it.
    mkdirSync(join(directory, "node_modules/.bin"), { recursive: true });
    symlinkSync(ROOT, join(directory, "node_modules/trimast"));
    symlinkSync("../trimast/dist/trimast.js", join(directory, "node_modules/.bin/trimast"));
    writeFileSync(join(directory, "package.json"), JSON.stringify({ name: "laptop", scripts: { start: "trimast up" } }));
  });
  afterAll(async () => {
    await run(
      `${NPX}; npx trimast down; npx trimast down --data-dir other; for n in blue green; do npx trimast reset --yes --name $n; done`,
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
      const commands = PAGES.flatMap((page) => ["npx trimast start --all", ...commandsIn(page)]).map(inBackground);
      expect(commands.length).toBeGreaterThan(20);
      await run("npx trimast up --detach");
      const done: string[] = [];
      for (const command of commands) {
        const shown = has("etcdctl") ? command : command.replace(/^etcdctl/, "npx trimast kv");
        // Some wait for a key or a quorum, and some are refused in this order: what counts is what leaves.
        await run(`export KUBECONFIG=.trimast/kubeconfig; timeout 30 sh -c "$1" </dev/null || true`, `${NPX}; ${shown}`);
        done.push(shown);
        expect(left(), done.slice(-3).join("; ")).toEqual([]);
      }
      await run(`${NPX}; npx trimast open svc/kubernetes || true`);
      expect(left()).toEqual([]);
    },
    MS_MAX,
  );
}
