import { existsSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { clientProgram, NEWEST_CLIENT, runClient } from "../kit/clients.ts";
import { type Ended, Workshop } from "../kit/command-line.ts";
import { missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const KUBECTL = clientProgram("kubectl", NEWEST_CLIENT);
const KUBECTL_MS_MAX = 60_000;
/** Enough for an API. */
const SMALL = ["--masters", "1", "--roles", "store,apiserver", "--detach"] as const;

interface Listed {
  readonly name: string;
  readonly state: string;
  readonly dataDir: string;
  readonly context: string | null;
}

describe("several clusters of one user", () => {
  const at = new Workshop();
  const env = { HOME: at.directory };
  const run = (...args: readonly string[]): Promise<Ended> => at.run(args, { env });
  async function done(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await run(...args);
    expect({ args, code, stderr }).toEqual({ args, code: 0, stderr: "" });
    return stdout;
  }
  const listed = async (): Promise<readonly Listed[]> => JSON.parse(await done("ls", "--json")).clusters;
  const states = async () => Object.fromEntries((await listed()).map(({ name, state }) => [name, state]));
  const contexts = (): readonly string[] =>
    parse(at.read(".kube/config"))
      .contexts.map(({ name }: { readonly name: string }) => name)
      .sort();

  beforeAll(async () => {
    // At once: they must not take each other's ports, names or kubeconfig.
    await Promise.all([done("up", "--name", "blue", ...SMALL), done("up", "--name", "green", ...SMALL)]);
  });
  afterAll(async () => {
    for (const name of ["blue", "green"]) await run("reset", "--yes", "--name", name);
    await at.close();
  });

  test("run side by side, and are listed", async () => {
    expect(await states()).toEqual({ blue: "running", green: "running" });
    expect(await done("ls")).toMatch(/NAME +STATE +MASTERS +VERSION +DIRECTORY +CONTEXT\n +blue +running +1\/1 +\d.* trimast-blue\n/);
    expect(await done("ls", "-o", "name")).toBe("blue\ngreen\n");
  });

  test.skipIf(lacks(missingUnless(KUBECTL, "kubectl")))("kubectl reaches each by its context", async () => {
    expect(contexts()).toEqual(["trimast-blue", "trimast-green"]);
    const place = { directory: at.directory, kubeconfig: at.path(".kube/config"), timeoutMs: KUBECTL_MS_MAX };
    const kubectl = (...args: readonly string[]): Promise<string> => runClient(place, KUBECTL, args);
    await kubectl("--context", "trimast-blue", "create", "namespace", "sky");
    expect(await kubectl("--context", "trimast-blue", "get", "ns", "-o", "name")).toContain("namespace/sky");
    expect(await kubectl("--context", "trimast-green", "get", "ns", "-o", "name")).not.toContain("namespace/sky");
  });

  test("every verb takes the name, and what it prints names the cluster too", async () => {
    expect(await done("kv", "put", "a", "1", "--name", "blue")).toBe("OK\n");
    expect(await done("kv", "get", "a", "-o", "value", "--name", "green")).toBe("");
    expect(await done("down", "--name", "blue")).toContain("next: trimast up --name blue");
    expect(await states()).toEqual({ blue: "stopped", green: "running" });
    expect(await done("up", "--name", "blue", "--detach")).toContain("trimast down --name blue");
    expect(await done("kv", "get", "a", "-o", "value", "--name", "blue")).toBe("1\n");
  });

  test("the variable chooses one as the flag does", async () => {
    const { stdout } = await at.run(["status", "-o", "name"], { env: { ...env, TRIMAST_NAME: "green" } });
    expect(stdout).toBe("m1\n");
    const wrong = await at.run(["status", "--data-dir", "x"], { env: { ...env, TRIMAST_NAME: "../x" } });
    expect(wrong).toMatchObject({ code: 1, stderr: expect.stringContaining("trimast up --data-dir x") });
  });

  test.each([
    { args: ["status", "--name", "gren"], code: 1, says: "no cluster is named gren. Did you mean green?" },
    { args: ["status", "--name", "../x"], code: 2, says: "--name ../x" },
    { args: ["status", "--name", "blue", "--data-dir", "x"], code: 2, says: "--name and --data-dir are two ways" },
  ])("$args is refused", async ({ args, code, says }) => {
    expect(await run(...args)).toMatchObject({ code, stderr: expect.stringContaining(says) });
  });

  test("reset takes the cluster away with its context, and leaves the others", async () => {
    const directory = (await listed()).find(({ name }) => name === "blue")?.dataDir ?? "";
    await done("reset", "--yes", "--name", "blue");
    expect(existsSync(directory)).toBe(false);
    expect(await states()).toEqual({ green: "running" });
    expect(contexts()).toEqual(["trimast-green"]);
    expect(await done("up", "--name", "blue", ...SMALL, "--no-context")).not.toContain("trimast-blue");
    expect(contexts()).toEqual(["trimast-green"]);
    expect(readFileSync(at.path(".kube/config"), "utf8")).not.toContain("blue");
  });
});
