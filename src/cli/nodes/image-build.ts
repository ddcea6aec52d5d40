import { fullName } from "../../node/images/index.ts";
import { buildImages, chooseEngine, ENGINES, type Engine, findNodes, type NodeLocation } from "../../operations/images/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { runTrimastCommand } from "../terminal/index.ts";
import { type NodeImagesFlags, resolveNodeLocation } from "./node-images.ts";

const WRONG_VALUE_CODE = "TE0002";

export interface BuildFlags extends NodeImagesFlags {
  readonly engine?: string;
}

/**
 * Implements `trimast image build`: builds an image with an installed engine such as docker, and imports it into the
 * cluster's nodes.
 */
export async function imageBuild(args: readonly string[], flags: BuildFlags): Promise<ExitCode> {
  const tags = parseTags(args);
  if (tags.length === 0)
    throw new CliError(WRONG_VALUE_CODE, "an image name is required, so that pods can refer to the image", {
      fix: `trimast image build -t NAME ${args.join(" ")}`.trimEnd(),
    });
  for (const tag of tags) checkName(tag);
  const location = resolveNodeLocation(flags);
  // A build can take minutes, so a missing node is reported first.
  await findNodes(location);
  const engine = await chooseEngine(parseEngine(flags.engine));
  return buildImages({ engine, args, tags }, (files) => importFiles(files, location));
}

function checkName(tag: string): void {
  try {
    // Expanding the name to its full form throws if it is not a valid image reference.
    fullName(tag);
  } catch (error) {
    throw new CliError(WRONG_VALUE_CODE, `-t ${tag}: ${(error as Error).message}`, { fix: "trimast image build -t shop:1 ." });
  }
}

/** Reads `-t` as all engines do. It may be given several times. */
export function parseTags(args: readonly string[]): readonly string[] {
  return args.flatMap((arg, i) => {
    if (arg === "-t" || arg === "--tag") return args[i + 1] ?? [];
    const attachedValue = /^(?:--tag=|-t=?)(?!-)(.+)$/.exec(arg)?.[1];
    return attachedValue ?? [];
  });
}

function parseEngine(requested: string | undefined): Engine | undefined {
  const match = ENGINES.find((engine) => engine === requested);
  if (requested !== undefined && match === undefined)
    throw new CliError(WRONG_VALUE_CODE, `--engine ${requested}: must be one of ${ENGINES.join(", ")}`, {
      fix: "omit it to use the engine that is installed",
    });
  return match;
}

/** Runs the import as a separate command, because a rootless node's image store can only be modified inside a user namespace. */
async function importFiles(files: readonly string[], location: NodeLocation): Promise<ExitCode> {
  const flags = "rootDir" in location ? ["--root-dir", location.rootDir] : ["--data-dir", location.dataDir];
  return ((await runTrimastCommand(["image", "import", ...files, ...flags])) ?? EXIT.failed) as ExitCode;
}
