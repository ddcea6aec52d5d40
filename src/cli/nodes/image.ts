import type { NodeImage } from "../../node/images/service/index.ts";
import { importArchive } from "../../operations/images/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { ok, table } from "../style.ts";
import { userFileExists } from "../terminal/index.ts";
import { findLogins, type LoginFlags, tryLogins } from "./image-logins.ts";
import { type NodeImagesFlags, withEveryNode, withNodeImages } from "./node-images.ts";

export interface ImageFlags extends NodeImagesFlags {
  readonly output?: "text" | "json";
}
export type RegistryFlags = ImageFlags & LoginFlags;

export function imageList(flags: ImageFlags, out: Out): Promise<ExitCode> {
  return withNodeImages(flags, async (images) => {
    const list = await images.list();
    if (flags.output === "json") return printJson(out, list);
    const rows = list.flatMap((image) =>
      namesOf(image).map((name) => [name, image.id.slice("sha256:".length, 19), sizeText(image.sizeBytes)]),
    );
    out.print(table([["IMAGE", "ID", "SIZE"], ...rows.sort(([a = ""], [b = ""]) => (a < b ? -1 : 1))]));
    return EXIT.done;
  });
}

export async function imageImport(files: readonly string[], flags: ImageFlags & { readonly name?: string }, out: Out): Promise<ExitCode> {
  if (flags.name !== undefined && files.length > 1)
    throw new CliError("TE0002", "--name is for one archive", { fix: "trimast image import --name NAME FILE" });
  for (const file of files)
    if (file !== STDIN && !userFileExists(file)) throw new CliError("TE0002", `there is no file ${file}`, { fix: "ls *.tar" });
  return withEveryNode(flags, async (nodes) => {
    const imported: NodeImage[] = [];
    for (const file of files) {
      const fix = "docker save IMAGE > FILE.tar, or podman save, writes an archive";
      const added = await failing(
        importArchive(nodes, { source: file === STDIN ? process.stdin : file, name: flags.name, stderr: process.stderr }),
        file === STDIN ? "standard input" : file,
        fix,
      );
      imported.push(...added);
      const replaced = added.flatMap((image) => image.replacedNames ?? []);
      if (replaced.length > 0) out.complain(renamedText(replaced, flags.name ?? ""));
      const where = nodes.length > 1 ? `   on ${nodes.length} nodes` : "";
      if (flags.output !== "json")
        for (const image of added) out.print(ok(out.style, `${namesOf(image).join(", ")}   ${sizeText(image.sizeBytes)}${where}`));
    }
    return flags.output === "json" ? printJson(out, imported) : EXIT.done;
  });
}

const renamedText = (replaced: readonly string[], name: string): string =>
  `the archive's ${replaced.join(", ")} was imported as ${name}: here --name names the image, and --cluster chooses a cluster`;

export function imageRemove(names: readonly string[], flags: ImageFlags, out: Out): Promise<ExitCode> {
  return withEveryNode(flags, async (nodes) => {
    for (const name of names) {
      let isRemoved = false;
      for (const node of nodes) isRemoved = (await failing(node.remove(name), name, "trimast image ls")) || isRemoved;
      if (!isRemoved) throw new CliError("TE0802", `the node has no image ${name}`, { fix: "trimast image ls" });
      if (flags.output !== "json") out.print(ok(out.style, `${name} removed`));
    }
    return flags.output === "json" ? printJson(out, names) : EXIT.done;
  });
}

export function imagePull(name: string, flags: RegistryFlags, out: Out): Promise<ExitCode> {
  return withEveryNode(flags, async (nodes) => {
    const logins = await findLogins("pull", name, flags, out);
    let image: NodeImage | undefined;
    for (const node of nodes) {
      const pulling = tryLogins(logins, (credentials) => node.pull(name, credentials));
      image = await failing(pulling, name, REGISTRY_FIX);
    }
    if (flags.output === "json") return printJson(out, image);
    out.print(ok(out.style, `${name} pulled   ${sizeText(image?.sizeBytes ?? 0)}`));
    return EXIT.done;
  });
}

export function imagePush(name: string, to: string | undefined, flags: RegistryFlags, out: Out): Promise<ExitCode> {
  const target = to ?? name;
  return withNodeImages(flags, async (images) => {
    const logins = await findLogins("push", target, flags, out);
    const pushing = tryLogins(logins, (credentials) => images.push(name, { to: target, credentials }));
    const image = await failing(pushing, target, REGISTRY_FIX);
    if (flags.output === "json") return printJson(out, image);
    out.print(ok(out.style, `${target} pushed   ${sizeText(image.sizeBytes)}`));
    return EXIT.done;
  });
}

const STDIN = "-";

const namesOf = ({ tags, digests, id }: NodeImage): readonly string[] => (tags.length > 0 ? tags : [digests[0] ?? id]);
function sizeText(bytes: number): string {
  const units = ["B", "kB", "MB", "GB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${(bytes / 1000 ** power).toFixed(power === 0 ? 0 : 1)} ${units[power]}`;
}
function printJson(out: Out, value: unknown): ExitCode {
  out.print(JSON.stringify(value, undefined, 2));
  return EXIT.done;
}
async function failing<T>(work: Promise<T>, what: string, fix: string): Promise<T> {
  try {
    return await work;
  } catch (error) {
    const { message } = error as Error;
    // A node that runs tells its reason in words alone.
    if (/no space left/i.test(message))
      throw new CliError("TE0115", `${what}: ${message}`, { cause: error, fix: "free some space there, then repeat the command" });
    throw new CliError("TE0802", `${what}: ${message}`, { cause: error, fix });
  }
}
const REGISTRY_FIX = "compare the name with the registry's; --creds USER:PASSWORD if it needs a login";
