// Builds the Dockerfile on a stand-in for the official image of Node.js, which is made of this machine's own programs.
import { cpSync, mkdirSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { attempt, IMAGE, podman, run } from "./podman.ts";

const BASE = "localhost/stand-in-base";
/** The Dockerfile and the image need the first six. The others are for the checks. */
const PROGRAMS = ["sh", "env", "flock", "mkdir", "chmod", "true", "cat", "sleep", "pgrep"];
/** Native modules load these, and Node.js itself may not. */
const MORE_LIBRARIES = /\/lib(dl|rt|pthread|util|gcc_s|stdc\+\+)\.so\.\d+$/;

async function importBase(root: string): Promise<void> {
  // Node.js refuses to copy a link a second time, and many programs share one loader.
  const copy = (from: string, to = from): void => cpSync(realpathSync(from), join(root, to), { recursive: true, dereference: true });
  const addProgram = async (path: string, to: string): Promise<void> => {
    copy(path, to);
    for (const word of (await run(["ldd", path])).split(/\s+/)) if (word.startsWith("/")) copy(resolve(word));
  };
  for (const name of PROGRAMS) await addProgram(await run(["sh", "-c", `which ${name}`]), `/usr/bin/${name}`);
  symlinkSync("usr/bin", join(root, "bin"));
  for (const word of (await run(["ldconfig", "-p"])).split(/\s+/)) if (word.startsWith("/") && MORE_LIBRARIES.test(word)) copy(word);
  // Node.js keeps its path, because it may find its libraries relative to it.
  const node = realpathSync(process.execPath);
  const npm = join(dirname(node), "../lib/node_modules/npm");
  await addProgram(node, node);
  copy(npm);
  for (const folder of ["usr/local/bin", "etc", "root", "tmp"]) mkdirSync(join(root, folder), { recursive: true });
  // The loader needs its cache to find libraries outside its usual folders.
  copy("/etc/ld.so.cache");
  await run(["chmod", "1777", join(root, "tmp")]);
  if (node !== "/usr/local/bin/node") symlinkSync(node, join(root, "usr/local/bin/node"));
  symlinkSync(join(npm, "bin/npm-cli.js"), join(root, "usr/local/bin/npm"));
  // npm must trust what this machine trusts.
  const authorities = process.env["NODE_EXTRA_CA_CERTS"];
  if (authorities !== undefined) copy(authorities, "/etc/authorities.pem");
  const variables = ["PATH=/usr/local/bin:/usr/bin", ...(authorities === undefined ? [] : ["npm_config_cafile=/etc/authorities.pem"])];
  await run(["tar", "-C", root, "-cf", `${root}.tar`, "."]);
  await podman("import", ...variables.flatMap((variable) => ["--change", `ENV ${variable}`]), `${root}.tar`, BASE);
  for (const path of [root, `${root}.tar`]) rmSync(path, { recursive: true });
}

/** Returns a line with the image's size. The build uses the machine's network, in order to reach npm's registry. */
export async function buildImage(folder: string): Promise<string> {
  if ((await attempt(["podman", "image", "exists", BASE])).code !== 0) await importBase(join(folder, "base"));
  const options = ["--pull-never", "--network", "host", "--ulimit", "nofile=4096:4096", "--ulimit", "nproc=4096:4096"];
  await podman("build", "-t", IMAGE, "--format", "docker", "--build-arg", `BASE=${BASE}`, ...options, ".");
  const bytesOf = async (image: string): Promise<number> => Number(await podman("image", "inspect", "--format", "{{.Size}}", image));
  const megabytes = Math.round(((await bytesOf(IMAGE)) - (await bytesOf(BASE))) / 1e6);
  return `the image is ${megabytes} MB larger than its base`;
}
