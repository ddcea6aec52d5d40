import { fullName } from "../../node/images/index.js";
import { buildImages, chooseEngine, ENGINES, type Engine, findNodes, type NodePlace } from "../../operations/images/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { runOwnCommand } from "../terminal/index.js";
import { type NodeImagesFlags, placeOf } from "./node-images.js";

export interface BuildFlags extends NodeImagesFlags {
  readonly engine?: string;
}

/** Has the folder built by the program that this machine has for it, and brings the image to the cluster's nodes. */
export async function imageBuild(args: readonly string[], flags: BuildFlags): Promise<ExitCode> {
  const tags = tagsIn(args);
  if (tags.length === 0)
    throw new CliError("TE0002", "the image needs the name that pods use", {
      fix: `trimast image build -t NAME ${args.join(" ")}`.trimEnd(),
    });
  for (const tag of tags) checkName(tag);
  const place = placeOf(flags);
  // A build can take minutes, so a missing node is reported first.
  await findNodes(place);
  const engine = await chooseEngine(parseEngine(flags.engine));
  return buildImages({ engine, args, tags }, (files) => importFiles(files, place));
}

function checkName(tag: string): void {
  try {
    fullName(tag);
  } catch (error) {
    throw new CliError("TE0002", `-t ${tag}: ${(error as Error).message}`, { fix: "trimast image build -t shop:1 ." });
  }
}

/** Reads `-t` as all engines do. It may be given several times. */
export function tagsIn(args: readonly string[]): readonly string[] {
  return args.flatMap((arg, i) => {
    if (arg === "-t" || arg === "--tag") return args[i + 1] ?? [];
    const joined = /^(?:--tag=|-t=?)(?!-)(.+)$/.exec(arg)?.[1];
    return joined ?? [];
  });
}

function parseEngine(wanted: string | undefined): Engine | undefined {
  const named = ENGINES.find((engine) => engine === wanted);
  if (wanted !== undefined && named === undefined)
    throw new CliError("TE0002", `--engine ${wanted}: it is ${ENGINES.join(", ")}`, {
      fix: "leave it out: the one that is there is taken",
    });
  return named;
}

/** The import runs in a process of its own, because the images of a rootless node are changed in a namespace. */
async function importFiles(files: readonly string[], place: NodePlace): Promise<ExitCode> {
  const flags = "rootDir" in place ? ["--root-dir", place.rootDir] : ["--data-dir", place.dataDir];
  return ((await runOwnCommand(["image", "import", ...files, ...flags])) ?? EXIT.failed) as ExitCode;
}
