// Needs Unix: it runs a shell, and makes symbolic links.
import { execFileSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { SILENT } from "../../../src/lib/host/index.ts";
import { type LogChoices, LogFolders, type LoggedRun, removeLogFolders } from "../../../src/node/kubelet/log-folders/index.ts";

let base: string;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), "log-folders-"));
});
afterEach(() => rmSync(base, { recursive: true }));

const ID = "0123456789abcdef".repeat(4);
const POD = { name: "web-1", namespace: "shop", uid: "11111111-2222-3333-4444-555555555555" };
const FOLDER = `shop_web-1_${POD.uid}`;
const RUN: LoggedRun = { pod: POD, container: "main", id: ID, attempt: 0 };
/** Beside each other, as in /var/log. */
const shared = (): LogChoices => ({ podLogsDir: join(base, "var/pods"), containerLogsDir: join(base, "var/containers") });
const open = (choices: LogChoices = shared(), node = "n1"): Promise<LogFolders> => LogFolders.open(join(base, node), choices, SILENT);
function write(logs: LogFolders, run = RUN, text = "hello"): void {
  const path = join(logs.pathOf(run.pod), run.container, `${run.attempt}.log`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
async function start(logs: LogFolders, run = RUN): Promise<void> {
  await logs.prepare(run.pod);
  write(logs, run);
  await logs.link(run);
}
/** Paths below the folder that a shell's pattern finds, as collectors do. */
const glob = (pattern: string): readonly string[] => {
  const script = `for f in ${pattern}; do [ -e "$f" ] || [ -L "$f" ] && echo "$f"; done; true`;
  return execFileSync("sh", ["-c", script], { cwd: base, encoding: "utf8" }).split("\n").slice(0, -1);
};
const left = (): readonly string[] => glob("var/*/*");

describe("log collectors find containers' logs", () => {
  test("by the patterns of Fluent Bit and Promtail, whose parsers read the names", async () => {
    await start(await open());
    const [link = ""] = glob("$PWD/var/containers/*_shop_*.log");
    // Fluent Bit's filter for Kubernetes.
    const parser = /(?<pod>[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)_(?<namespace>[^_]+)_(?<container>.+)-(?<id>[a-z0-9]{64})\.log$/;
    expect({ ...parser.exec(link)?.groups }).toEqual({ pod: "web-1", namespace: "shop", container: "main", id: ID });
    expect(readFileSync(link, "utf8")).toBe("hello");
    expect(readlinkSync(link)).toBe(join(base, "var/pods", FOLDER, "main/0.log"));
    // Promtail's __path__.
    expect(glob(`var/pods/*${POD.uid}/main/*.log`)).toHaveLength(1);
  });

  test("in a node's own folder, where links go on to lead to them when it is moved", async () => {
    await start(await open({}));
    const [link = ""] = glob("$PWD/n1/logs/containers/*.log");
    expect([readlinkSync(link), readFileSync(link, "utf8")]).toEqual([`../${FOLDER}/main/0.log`, "hello"]);
  });

  test("off: there are no links, and logs stay in the node's folder", async () => {
    await start(await open({ podLogsDir: "off", containerLogsDir: "off", isForMachine: true }));
    expect(readdirSync(join(base, "n1/logs"))).toEqual([FOLDER]);
  });

  test("a link's name that a file cannot have is cut, as by a kubelet", async () => {
    const logs = await open();
    const run = { ...RUN, pod: { ...POD, name: "a".repeat(140) }, container: "c".repeat(63) };
    await start(logs, run);
    expect(readdirSync(join(base, "var/containers"))[0]).toHaveLength(255);
    await logs.remove(run.pod);
    expect(left()).toEqual([]);
  });
});

describe("nothing is left", () => {
  test("of a pod that is gone, and what belongs to another node stays", async () => {
    const [one, two] = [await open(), await open(shared(), "n2")];
    const other = { ...RUN, pod: { ...POD, uid: "99999999-2222-3333-4444-555555555555" }, id: ID.replaceAll("0", "f") };
    await start(one);
    await start(two, other);
    await one.relink([]);
    expect(left()).toHaveLength(3);
    await one.remove(POD);
    expect(left()).toEqual([`var/containers/web-1_shop_main-${other.id}.log`, `var/pods/shop_web-1_${other.pod.uid}`]);
    expect(readdirSync(join(base, "n1/logs"))).toEqual(["containers"]);
  });

  test("of containers that ended without the node, and others get their links back", async () => {
    const logs = await open();
    const next = { ...RUN, id: ID.replaceAll("0", "1"), attempt: 1 };
    await start(logs);
    write(logs, next);
    await logs.relink([next]);
    expect(readdirSync(join(base, "var/containers"))).toEqual([`web-1_shop_main-${next.id}.log`]);
    await logs.unlink(next);
    expect(readdirSync(join(base, "var/containers"))).toEqual([]);
  });

  test("of a node whose process was killed, when its folder is deleted", async () => {
    await start(await open());
    await removeLogFolders(join(base, "n1"));
    expect(left()).toEqual([]);
  });

  test("while all pods are down: their logs wait at home, and go out again with them", async () => {
    const logs = await open();
    await start(logs);
    await logs.comeHome();
    expect(left()).toEqual([]);
    expect(readFileSync(join(base, "n1/logs", FOLDER, "main/0.log"), "utf8")).toBe("hello");
    await logs.prepare(POD);
    expect(readFileSync(join(base, "var/pods", FOLDER, "main/0.log"), "utf8")).toBe("hello");
  });
});

describe("a pod's logs are read by one path", () => {
  const read = (node = "n1"): string => readFileSync(join(base, node, "logs", FOLDER, "main/0.log"), "utf8");

  test("also by an earlier release, and after a change of places", async () => {
    await start(await open());
    expect(read()).toBe("hello");
    const elsewhere = await open({ podLogsDir: join(base, "other"), containerLogsDir: join(base, "links") });
    expect(left()).toEqual([`var/pods/${FOLDER}`]);
    await elsewhere.relink([RUN]);
    expect(readdirSync(join(base, "links"))).toHaveLength(1);
    await elsewhere.prepare(POD);
    expect([read(), left(), lstatSync(join(base, "other", FOLDER)).isDirectory()]).toEqual(["hello", [], true]);
  });

  test("of an earlier release: they stay where a container writes them, and move before the pod's next start", async () => {
    const path = join(base, "n1/logs", FOLDER, "main");
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, "0.log"), "former");
    const logs = await open();
    await logs.relink([RUN]);
    expect(logs.pathOf(POD)).toBe(join(base, "n1/logs", FOLDER));
    expect(readFileSync(glob("$PWD/var/containers/*")[0] ?? "", "utf8")).toBe("former");
    await logs.prepare(POD);
    expect([logs.pathOf(POD), read()]).toEqual([join(base, "var/pods", FOLDER), "former"]);
  });

  test("after the node was killed while they moved", async () => {
    const [held, out] = [join(base, "n1/logs", `.${POD.uid}`, "main"), join(base, "var/pods", FOLDER)];
    mkdirSync(held, { recursive: true });
    writeFileSync(join(held, "0.log"), "held");
    mkdirSync(join(out, "main"), { recursive: true });
    writeFileSync(join(out, "main/1.log"), "arrived");
    symlinkSync(out, join(base, "n1/logs", FOLDER));
    const logs = await open();
    await logs.prepare(POD);
    expect([read(), readdirSync(join(out, "main")), existsSync(held)]).toEqual(["held", ["0.log", "1.log"], false]);
  });

  test("where another node has a folder of the same name, as of a static pod", async () => {
    const [one, two] = [await open(), await open(shared(), "n2")];
    await start(one);
    await two.prepare(POD);
    write(two, RUN, "mine");
    await two.remove(POD);
    expect([read(), existsSync(join(base, "n2/logs", FOLDER))]).toEqual(["hello", false]);
  });
});

test("a folder that was asked for and cannot be made is refused, a usual one is not needed", async () => {
  writeFileSync(join(base, "file"), "");
  await expect(open({ podLogsDir: join(base, "file/pods") })).rejects.toThrow("ENOTDIR");
});
