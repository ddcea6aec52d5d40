// Releases have chosen different data directories for the same settings of `trimast etcd`, and their data is recorded. Today's build must
// serve that data, or refuse with advice that works. Add a case whenever the reading of settings changes.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { prepareMember, readConfigFile } from "../../src/compat/etcd/index.ts";
import { SILENT } from "../../src/lib/host/index.ts";
import { makeCa } from "../../src/lib/pki/index.ts";
import { folderFor } from "../kit/folder.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { ROOT, unpackRecorded } from "./recorded.ts";

/** Settings are the text of a configuration file, or flags. */
type Settings = string | readonly string[];

const TODAY = join(ROOT, "dist/trimast.js");
const REFUSED = "refused";
const work = folderFor("trimast-etcd-settings-");
const newFolder = (): string => mkdtempSync(join(work, "it's here-"));

/** Runs a member in `cwd` for one write. `starts` counts the runs that its store has seen, and is 0 if the member did not start. */
async function runMember(cwd: string, settings: Settings): Promise<{ readonly starts: number; readonly log: string }> {
  const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const urls = Object.entries({ "listen-client-urls": client, "advertise-client-urls": client, "listen-peer-urls": peer });
  const isFile = typeof settings === "string";
  if (isFile) writeFileSync(join(cwd, "etcd.yaml"), [settings, ...urls.map((entry) => entry.join(": "))].join("\n"));
  const args = isFile ? ["--config-file", "etcd.yaml"] : [...settings, ...urls.map((entry) => `--${entry.join("=")}`)];
  const child = spawn(process.execPath, [TODAY, "etcd", ...args], { cwd, stdio: ["ignore", "ignore", "pipe"] });
  const closed = once(child, "close");
  const chunks: string[] = [];
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => chunks.push(chunk));
  let starts = 0;
  try {
    await until("the member serves or ends", () => child.exitCode !== null || chunks.join("").includes("ready to serve"));
    if (child.exitCode === null) {
      const response = await fetch(`${client}/v3/kv/put`, { method: "POST", body: JSON.stringify({ key: btoa("k") }) });
      starts = Number(JSON.parse(await response.text()).header.revision) - 1;
    }
  } finally {
    child.kill("SIGKILL");
    await closed;
  }
  return { starts, log: chunks.join("") };
}

const dataDirsIn = (cwd: string): string =>
  [".", ...readdirSync(cwd)].filter((name) => ["wal", "member/wal"].some((log) => existsSync(join(cwd, name, log)))).join();

function followAdvice(log: string, after: string): void {
  expect(log).toContain(after);
  execFileSync("sh", ["-c", log.split(after)[1]?.split("\n")[0] ?? "false"], { cwd: work });
}

/** Each directory is listed under the first release that chose it. Release 0.1.0 failed on every configuration file. */
const CASES: readonly (readonly [title: string, settings: Settings, directories: Readonly<Record<string, string>>])[] = [
  ["a merged directory", "name: one\n<<: { data-dir: data }", { "0.1.0": REFUSED, "0.2.0": "one.etcd", "0.7.0": "data" }],
  ["a name with a capital", "Name: one", { "0.1.0": REFUSED, "0.2.0": "default.etcd", "0.7.0": "one.etcd" }],
  ["two spellings", "data-dir: old\nData-Dir: new", { "0.1.0": REFUSED, "0.2.0": "old", "0.7.0": "new" }],
  ["a line that ends with CR", "# a comment\rdata-dir: data", { "0.1.0": REFUSED, "0.2.0": "default.etcd", "0.4.0": "data" }],
  ["an empty flag", ["--data-dir="], { "0.1.0": ".", "0.2.0": "default.etcd" }],
  [
    "certificates under an anchor",
    "x-tls: &tls { cert-file: ../cert, key-file: ../key, trusted-ca-file: ../cert }\nclient-transport-security: *tls",
    { "0.1.0": REFUSED, "0.2.0": "default.etcd", "0.7.0": REFUSED, "0.8.0": "default.etcd" },
  ],
];

describe.skipIf(lacks(missingLinux()))("trimast etcd", () => {
  beforeAll(() => {
    const { certPem, keyPem } = makeCa({ commonName: "member", days: 2 });
    writeFileSync(join(work, "cert"), certPem);
    writeFileSync(join(work, "key"), keyPem);
  });

  test.for(CASES)("finds the data of every release, with %s", async ([title, settings, directories]) => {
    const fresh = newFolder();
    expect((await runMember(fresh, settings)).starts).toBe(1);
    const todaysDirectory = dataDirsIn(fresh);
    expect(todaysDirectory).toBe(Object.values(directories).at(-1));

    for (const [version, directory] of Object.entries(directories).filter(([, each]) => each !== REFUSED)) {
      const cwd = newFolder();
      unpackRecorded(version, "etcd-settings.gz", cwd, title);
      expect(dataDirsIn(cwd), version).toBe(directory);
      if (directory !== todaysDirectory) {
        const { starts, log } = await runMember(cwd, settings);
        expect(starts, violation(`an empty store is served beside the data of ${version}`)).toBe(0);
        followAdvice(log, "to serve that data: ");
      }
      expect(await runMember(cwd, settings), version).toEqual({ starts: 2, log: expect.not.stringContaining("earlier-data-dir") });
    }
  });

  const MERGED = "<<: { data-dir: data }";
  async function withEarlierData(settings = ""): Promise<string> {
    const cwd = newFolder();
    expect((await runMember(cwd, settings)).starts).toBe(1);
    return cwd;
  }

  test("refuses beside earlier data whose log is not mounted, and starts empty once that is set aside", async () => {
    const cwd = await withEarlierData("wal-dir: log");
    rmSync(join(cwd, "log"), { recursive: true });
    const { log } = await runMember(cwd, MERGED);
    expect(readdirSync(cwd)).not.toContain("data");
    followAdvice(log, "to start empty: ");
    expect((await runMember(cwd, MERGED)).starts).toBe(1);
    expect(readdirSync(join(cwd, "default.etcd/set-aside-1/member"))).toContain("backend");
  });

  test("keeps today's directory and warns if both hold data", async () => {
    const cwd = await withEarlierData();
    for (const starts of [1, 2]) expect(await runMember(cwd, "data-dir: data")).toMatchObject({ starts });
    expect(await runMember(cwd, MERGED)).toEqual({ starts: 3, log: expect.stringMatching(/not served.*default\.etcd/) });
  });

  test("takes a link to the earlier directory for the same one", async () => {
    const cwd = await withEarlierData();
    symlinkSync("default.etcd", join(cwd, "data"));
    expect(await runMember(cwd, MERGED)).toEqual({ starts: 2, log: expect.not.stringContaining("earlier-data-dir") });
  });

  test("refuses a first start, but no later one, if the earlier directory cannot be read", async () => {
    const cwd = newFolder();
    symlinkSync("default.etcd", join(cwd, "default.etcd"));
    expect(await runMember(cwd, MERGED)).toEqual({ starts: 0, log: expect.stringContaining("cannot be read") });
    await runMember(cwd, "data-dir: data");
    expect(await runMember(cwd, MERGED)).toEqual({ starts: 2, log: expect.stringContaining("cannot be read") });
  });

  test("ignores earlier data only if its ID is a peer's", async () => {
    const cwd = await withEarlierData();
    const prepare = async (advertiseKey: string, peerUrl: string) => {
      const directories = `data-dir: ${join(cwd, "default.etcd")}\nData-Dir: ${join(cwd, "data")}`;
      const members = `name: one\n${advertiseKey}: http://127.0.0.1:1\ninitial-cluster: one=http://127.0.0.1:1,two=${peerUrl}`;
      writeFileSync(join(cwd, "etcd.yaml"), `${directories}\n${members}`);
      return prepareMember(await readConfigFile(join(cwd, "etcd.yaml")), SILENT);
    };
    expect(await prepare("initial-advertise-peer-urls", "http://localhost:2380")).toMatchObject({ dataDir: join(cwd, "data") });
    await expect(prepare("initial-advertise-peer-urls", "http://127.0.0.1:2")).rejects.toThrow("has no data, but");
    // Earlier releases ignored this key, so the member itself had the default URL.
    await expect(prepare("Initial-Advertise-Peer-Urls", "http://localhost:2380")).rejects.toThrow("has no data, but");
  });
});
