// `trimast image`, with the directory of a node that does not run: as root, and as an ordinary user.
import { spawnSync } from "node:child_process";
import { chownSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { folderFor } from "../kit/folder.ts";
import { missingRoot, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { NO_ORDINARY_USER } from "../kit/node-cluster.ts";
import { makeImage, ociArchive } from "../node/images/image.ts";

const PROGRAM = resolve(import.meta.dirname, "../../dist/trimast.js");
const NOBODY = 65534;
const isRoot = process.getuid?.() === 0;
const asNobody = ["--reuid", `${NOBODY}`, "--regid", `${NOBODY}`, "--clear-groups"];
const mayRun = (...command: readonly string[]): boolean => spawnSync("setpriv", [...asNobody, ...command]).status === 0;
const canBeNobody = isRoot && mayRun("unshare", "--user", "--map-root-user", "--mount", process.execPath, "--check", PROGRAM);

describe.skipIf(lacks(missingRoot())).each([
  { name: "root", user: 0, isPossible: true },
  { name: "an ordinary user", user: NOBODY, isPossible: canBeNobody },
])("images of a node that does not run: $name", ({ user, isPossible }) => {
  const base = folderFor("trimast-cli-images-");
  const trimast = (
    args: readonly string[],
    input?: Buffer,
  ): { readonly out: string; readonly error: string; readonly code: number | null } => {
    const command = [process.execPath, PROGRAM, "image", ...args];
    const [program = "", ...rest] = user === 0 ? command : ["setpriv", ...asNobody, ...command];
    const env = { PATH: process.env["PATH"], HOME: base, NO_COLOR: "1" };
    const { stdout, stderr, status } = spawnSync(program, rest, { cwd: base, encoding: "utf8", env, ...(input && { input }) });
    return { out: stdout, error: stderr, code: status };
  };
  beforeAll(() => {
    mkdirSync(join(base, ".trimast/node/here/runtime/images"), { recursive: true });
    for (const path of ["", ...readdirSync(base, { recursive: true, encoding: "utf8" })]) chownSync(join(base, path), user, user);
  });
  afterAll(() => rmSync(base, { recursive: true }));
  const image = makeImage({ layers: [[{ path: "a", text: "1" }]] });

  test.skipIf(lacks(isPossible ? undefined : NO_ORDINARY_USER))("archives are added, listed and removed", () => {
    expect(trimast(["import", "-"], ociArchive(image, "app:1"))).toMatchObject({ code: 0, error: "" });
    expect(trimast(["ls"]).out).toMatch(/docker.io\/library\/app:1 +[0-9a-f]{12} +\d+ B/);
    expect(JSON.parse(trimast(["ls", "-o", "json"]).out)).toMatchObject([{ tags: ["docker.io/library/app:1"] }]);
    expect(trimast(["rm", "app:1"])).toMatchObject({ code: 0 });
    expect(JSON.parse(trimast(["ls", "-o", "json"]).out)).toEqual([]);
  });

  test.skipIf(lacks(isPossible ? undefined : NO_ORDINARY_USER))("errors name the file and the way out", () => {
    writeFileSync(join(base, "text"), "no archive".repeat(100));
    expect(trimast(["import", "text"])).toMatchObject({ code: 1, error: expect.stringContaining("text: tar: ") });
    expect(trimast(["import", "none.tar"])).toMatchObject({ code: 2, error: expect.stringContaining("no file none.tar") });
    expect(trimast(["rm", "none"])).toMatchObject({ code: 1, error: expect.stringContaining("fix:  trimast image ls") });
    expect(trimast(["ls", "--root-dir", "elsewhere"])).toMatchObject({ code: 1, error: expect.stringContaining("TE0801") });
  });
});

test.skipIf(lacks(missingRoot()))("a user without a name and a home can run the program", () => {
  const nameless = ["--reuid", "12345", "--regid", "12345", "--clear-groups", process.execPath, PROGRAM, "--version"];
  const { stdout, stderr } = spawnSync("setpriv", nameless, { encoding: "utf8", env: { PATH: process.env["PATH"] } });
  expect({ stdout, stderr }).toEqual({ stdout: expect.stringMatching(/^trimast v/), stderr: "" });
});

describe.skipIf(lacks(missingRoot()))("a folder becomes an image of the nodes", () => {
  const base = folderFor("trimast-cli-build-");
  const bin = join(base, "bin");
  const read = (name: string): string => readFileSync(join(base, name), "utf8");
  /** With no other builder on the path than the test's: this machine's own stays out of it. */
  const build = (...args: readonly string[]) => {
    const env = { PATH: bin, HOME: base, NO_COLOR: "1" };
    const { stdout, stderr, status } = spawnSync(process.execPath, [PROGRAM, "image", ...args], { cwd: base, encoding: "utf8", env });
    return { out: stdout, error: stderr, code: status };
  };
  const program = (name: string, script: string): void => writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  /** What a node keeps of images, in files. */
  const kept = (node: string): number => readdirSync(join(base, ".trimast/node", node, "runtime/images"), { recursive: true }).length;

  beforeAll(() => {
    mkdirSync(bin);
    for (const root of [".trimast/node/here", ".trimast/node/here-2"]) mkdirSync(join(base, root, "runtime/images"), { recursive: true });
    mkdirSync(join(base, "app"));
    writeFileSync(join(base, "app/file"), "1");
    writeFileSync(join(base, "app/Dockerfile"), "FROM scratch\nARG RELEASE\nCOPY file /file\nLABEL release=$RELEASE\n");
    writeFileSync(join(base, "app.tar"), ociArchive(makeImage({ layers: [[{ path: "a", text: "1" }]] }), "app:1"));
  });
  beforeEach(() => {
    for (const name of readdirSync(bin)) rmSync(join(bin, name));
  });
  afterAll(() => rmSync(base, { recursive: true, force: true }));

  test("without a builder it names the line that installs one", () => {
    expect(build("build", "-t", "app:1", "app")).toMatchObject({
      code: 1,
      error: expect.stringContaining("fix:  apt-get install -y --no-install-recommends buildah\n"),
    });
  });

  test.each(["docker", "nerdctl"])("%s gets its own options, and every node the image", (engine) => {
    program(engine, `echo "$@" >> ${base}/${engine}.log; [ "$1" = save ] && exec /bin/cp ${base}/app.tar "$3"; exit 0`);
    expect(build("build", "app", "-t", "app:1", "-f", "app/Other", "--build-arg", "A=b c", "--pull")).toMatchObject({
      code: 0,
      out: expect.stringMatching(/docker.io\/library\/app:1 +\d+ B +on 2 nodes/),
    });
    expect(read(`${engine}.log`)).toMatch(/^build -t app:1 -f app\/Other --build-arg A=b c --pull app\nsave -o \S+ app:1\n$/);
    expect(kept("here")).toBeGreaterThan(0);
    expect(kept("here-2")).toBe(kept("here"));
    expect(build("rm", "app:1").code).toBe(0);
  });

  test("a client without its daemon is passed over for a builder that works", () => {
    program("docker", "exit 1");
    program("podman", `echo "$@" >> ${base}/podman.log; exit 1`);
    expect(build("build", "-t", "app:1", "app")).toMatchObject({ code: 1, error: expect.stringContaining("podman build: exit code 1") });
    expect(read("podman.log")).toBe("build -t app:1 app\n");
    expect(build("build", "--engine", "docker", "-t", "app:1", "app").error).toContain("docker build: exit code 1");
  });

  test.each([
    { args: ["app"], code: 2, says: "trimast image build -t NAME app" },
    { args: ["-t", "App:1", "app"], code: 2, says: "-t App:1: invalid reference" },
    { args: ["-t", "app:1", "--engine", "make", "app"], code: 2, says: "--engine make: must be one of docker, podman, nerdctl, buildah" },
    { args: ["-t", "app:1", "--root-dir", "elsewhere", "app"], code: 1, says: "TE0801" },
  ])("$args is refused before anything is built", ({ args, code, says }) => {
    program("podman", `touch ${base}/built`);
    expect(build("build", ...args)).toMatchObject({ code, error: expect.stringContaining(says) });
    expect(existsSync(join(base, "built"))).toBe(false);
  });

  const BUILDAH = spawnSync("sh", ["-c", "command -v buildah"], { encoding: "utf8" }).stdout.trim();
  test.skipIf(lacks(missingUnless(BUILDAH, "buildah")))("a real buildah builds it, and pods find it under the name that was typed", () => {
    // Its own images are the test's too.
    const storage = `--root ${base}/storage --runroot ${base}/run --storage-driver vfs`;
    program("buildah", `PATH=/usr/sbin:/usr/bin:/sbin:/bin exec ${BUILDAH} ${storage} "$@"`);
    expect(build("build", "-t", "shop:1", "--build-arg=RELEASE=7", "app")).toMatchObject({ code: 0 });
    expect(build("ls").out).toMatch(/docker.io\/library\/shop:1 +[0-9a-f]{12}/);
  });
});
