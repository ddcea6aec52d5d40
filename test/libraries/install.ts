import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join, resolve } from "node:path";
import type { Subject } from "./subjects.ts";

const STDERR = 2;

function hashFolder(folder: string): string {
  const hash = createHash("sha256");
  for (const name of readdirSync(folder).sort()) hash.update(readFileSync(join(folder, name)));
  return hash.digest("hex");
}

/** Builds a client outside the project, unless that was done for the same sources. Returns its command. */
export function installClient(
  { name, build = [], command }: Pick<Subject, "name"> & Partial<Subject>,
  clients = "test/libraries/clients",
): readonly string[] {
  if (command === undefined) return [process.execPath, resolve("test/libraries/clients/node/program.ts"), name];
  // Tests have a temporary home, but toolchains keep their settings and downloads in the real one.
  const { homedir } = userInfo();
  const folder = resolve(process.env["TRIMAST_LIBRARIES"] ?? join(homedir, ".cache/trimast-libraries"), name);
  const sources = join(clients, name);
  const [stamp, hash] = [join(folder, "built-from"), hashFolder(sources)];
  if (!existsSync(stamp) || readFileSync(stamp, "utf8") !== hash) {
    cpSync(sources, folder, { recursive: true });
    for (const [program = "", ...args] of build)
      execFileSync(program, args, { cwd: folder, env: { ...process.env, HOME: homedir }, stdio: ["ignore", STDERR, STDERR] });
    writeFileSync(stamp, hash);
  }
  return command(folder);
}
