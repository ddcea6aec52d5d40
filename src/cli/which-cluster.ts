import type { Command } from "commander";
import { directoryOfName } from "../cluster/directory/index.ts";
import { CliError } from "./errors.ts";

/** Names are folders in the home directory and parts of a context's name. */
const NAME = /^[A-Za-z0-9][\w.-]{0,62}$/;
/** Commands whose `--name` is that of a master, a node or an image: they know a cluster by its directory alone. */
const OTHER_NAME = /^(etcd|master|init|join|recover|node(?! (add|token))|image import|snapshot restore|import)\b/;
export const hasOtherName = (command: string): boolean => OTHER_NAME.test(command);

export const CLUSTER_DIRECTORY = "the cluster's data directory (default: .trimast, or TRIMAST_DATA_DIR)";
/** The options that choose a cluster. Verbs get a directory either way. */
export function addClusterSelectionFlags(command: Command, about = CLUSTER_DIRECTORY): Command {
  return command
    .option("--data-dir <dir>", about)
    .option("--name <name>", "choose the cluster by its name in trimast ls (or TRIMAST_NAME)")
    .hook("preAction", (_, typed) => {
      const { name, dataDir } = typed.opts<{ readonly name?: string; readonly dataDir?: string }>();
      if (name === undefined) return;
      if (dataDir !== undefined)
        throw new CliError("TE0002", "--name and --data-dir are two ways to choose one cluster", { fix: "leave one of them out" });
      typed.setOptionValue("dataDir", directoryOf(name));
    });
}

/**
 * Adds `--cluster` to an image command, because one of them uses `--name` for the image. Call it after adding the other options that
 * choose a cluster.
 */
export function choosesClusterByFlag(command: Command): Command {
  return command.option("--cluster <name>", "choose the cluster by its name in trimast ls").hook("preAction", (_, typed) => {
    const { cluster, dataDir, rootDir } = typed.opts<Readonly<Partial<Record<"cluster" | "dataDir" | "rootDir", string>>>>();
    if (cluster === undefined) return;
    if (dataDir !== undefined || rootDir !== undefined)
      throw new CliError("TE0002", "--cluster and another flag both choose where the images are", { fix: "leave one of them out" });
    typed.setOptionValue("dataDir", directoryOf(cluster, "--cluster"));
  });
}

/** Where the cluster of this name lives, or where `up` is to make it. */
export function directoryOf(name: string, from = "--name"): string {
  if (!NAME.test(name))
    throw new CliError(
      "TE0002",
      `${from} ${name}: a name begins with a letter or digit, and goes on with these, dots, dashes and underscores`,
      {
        fix: "trimast ls",
      },
    );
  return directoryOfName(name);
}
