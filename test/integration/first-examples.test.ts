// Tier long: it starts a dozen clusters, and other files test the same features in every run.
// Runs the first example of each page in first-examples.ts as the page has it, on a machine that has the default ports free and no route out.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { Fleet, joinLines } from "../kit/fleet.ts";
import { cleanEnvironment, Lan, missingForMachines } from "../kit/machines.ts";
import { blockOf, linkPackage, NPX } from "../kit/manual.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { busyboxImage, missingForContainers } from "../node/containers/machine.ts";
import { ociArchive } from "../node/images/image.ts";
import { EXAMPLES, type Example } from "./first-examples.ts";

/** This is below the limit of a test, so that an example that hangs fails with its output. */
const SCRIPT_MS_MAX = 280_000;

/** A reader's machine has its own network and home, and a project with the name that the pages use. */
class Laptop {
  readonly #home = mkdtempSync(join(tmpdir(), "trimast-page-"));
  readonly #project = join(this.#home, "shop");
  readonly #lan = new Lan(this.#home);

  constructor() {
    this.#lan.add("laptop", "10.79.0.1");
    linkPackage(this.#project);
  }

  write(name: string, content: string | Buffer): void {
    const path = join(this.#project, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { mode: 0o755 });
  }

  /** Returns the script's output, and fails at the first command that fails. */
  async run(script: string): Promise<string> {
    const PATH = [join(this.#project, "bin"), join(this.#project, "node_modules/.bin"), process.env["PATH"]].join(delimiter);
    const env = { ...cleanEnvironment(), PATH, HOME: this.#home, TMPDIR: this.#home };
    const [program = "", ...args] = this.#lan.inside("laptop", ["bash", "-ec", `${NPX}\n${script}`]);
    // A pipe would stay open for as long as a program in the background runs.
    const log = join(this.#home, "output");
    const file = openSync(log, "w");
    const child = spawn(program, args, { cwd: this.#project, env, stdio: ["ignore", file, file], timeout: SCRIPT_MS_MAX });
    closeSync(file);
    const [code] = await once(child, "exit");
    const output = readFileSync(log, "utf8");
    expect(code, `${script}\n${output}`).toBe(0);
    return output;
  }

  async close(): Promise<void> {
    try {
      if (existsSync(join(this.#project, ".trimast"))) await this.run("trimast reset --yes");
    } finally {
      this.#lan.killProcesses();
      await this.#lan.close();
    }
    // After a failed reset, the folder may still have mounts in it.
    rmSync(this.#home, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** A block with prompts also shows output, which is left out. */
const commandsIn = (block: string): string => block.match(/(?<=^\$ ).*/gm)?.join("\n") ?? block;

async function play(laptop: Laptop, { page, begins, files = {}, yaml, before, replace = {}, after = "", shows }: Example): Promise<void> {
  let texts = [commandsIn(blockOf(page, "sh", begins)), yaml === undefined ? "" : blockOf(page, "yaml")];
  for (const [from, to] of Object.entries(replace)) {
    expect(texts.join("\n")).toContain(from);
    texts = texts.map((text) => text.replaceAll(from, to));
  }
  const [commands, document = ""] = texts;
  if (yaml !== undefined) laptop.write(yaml, document);
  for (const [name, text] of Object.entries(files)) laptop.write(name, text);
  const output = await laptop.run(`{ ${before ?? ":"}; } >/dev/null\n${commands}\n${after}`);
  expect(output).toMatch(shows);
}

/** It serves one page on port 80, and ends at SIGTERM. */
function nginxStandIn(): Buffer {
  const entries = [{ path: "www/index.html", text: "Welcome to the stand-in\n" }];
  const Cmd = ["sh", "-c", "trap exit TERM; echo the stand-in has started; httpd -p 80 -h /www; sleep 3600 & wait"];
  return ociArchive(busyboxImage({ entries, config: { Cmd } }), "nginx:1");
}

function declare(cluster: Example["cluster"], body: (example: Example) => Promise<void>): void {
  for (const example of EXAMPLES.filter((each) => each.cluster === cluster)) {
    const title = example.begins === undefined ? example.page : `${example.page}: ${example.begins}`;
    test.skipIf(lacks(missingProgram(...(example.needs ?? []))))(title, () => body(example));
  }
}

describe.skipIf(lacks(missingForMachines(), missingProgram("kubectl")))("the example", () => {
  describe.skipIf(lacks(missingForContainers()))("on a node that runs containers", () => {
    let laptop: Laptop;
    beforeAll(async () => {
      laptop = new Laptop();
      laptop.write("nginx.tar", nginxStandIn());
      await laptop.run("trimast up --detach --runtime containers --images nginx.tar");
    });
    afterAll(() => laptop.close());
    declare("containers", async (example) => {
      // Several pages use the same names.
      await laptop.run("kubectl delete --ignore-not-found --now ingress/web service/web deployment/web pod/web");
      await play(laptop, example);
    });
  });

  describe("on a default cluster", () => {
    let laptop: Laptop;
    beforeAll(async () => {
      laptop = new Laptop();
      await laptop.run("trimast up --detach");
    });
    afterAll(() => laptop.close());
    declare("hollow", (example) => play(laptop, example));
  });

  describe("in an empty project", () =>
    declare(undefined, (example) => {
      const laptop = new Laptop();
      onTestFinished(() => laptop.close());
      return play(laptop, example);
    }));

  // The fleet takes systemd's place, and starts no nodes.
  test("on three machines operations/across-machines.md", async () => {
    const fleet = new Fleet({ a: "10.0.0.1", b: "10.0.0.2", c: "10.0.0.3" });
    onTestFinished(() => fleet.close());
    const block = blockOf("operations/across-machines.md", "sh");
    const shownTokens = joinLines(block).map((line) => line.at(-1));
    let printed: readonly (readonly string[])[] = [];
    for (const [, machine = "", line = ""] of block.matchAll(/^(\w)\$ trimast (.*)$/gm)) {
      const words = line.split(" ").map((word) => printed[shownTokens.indexOf(word)]?.at(-1) ?? word);
      if (words[0] === "init") printed = await fleet.init(machine, ...words.slice(1));
      else {
        expect(printed).toContainEqual(words);
        await fleet.join(machine, words);
      }
      // Without systemd, the commands do not wait for the service.
      await until(`${machine} serves`, () => fleet.trimast(machine, "kubectl", "get", "--raw", "/readyz"));
    }
    await fleet.expectMembers("c", 3);
  });
});
