import { tryProgram } from "../../lib/host/programs/index.ts";

/** The option that makes a mount read-only with all that is mounted below it. */
const READ_ONLY_BELOW = "rro";

/** Whether a runtime program and the kernel can make mounts read-only with all below them. Older programs do not say what they can. */
export async function canMountReadOnlyBelow(program: string, kernelRelease: string): Promise<boolean> {
  if (!isSince(kernelRelease, 5, 12)) return false;
  const { exitCode, stdout } = await tryProgram(program, ["features"]);
  if (exitCode !== 0) return false;
  try {
    const { mountOptions } = JSON.parse(stdout) as { readonly mountOptions?: readonly string[] };
    return mountOptions?.includes(READ_ONLY_BELOW) === true;
  } catch {
    return false;
  }
}
function isSince(release: string, major: number, minor: number): boolean {
  const [ownMajor = 0, ownMinor = 0] = release.split(".").map((part) => Number.parseInt(part, 10));
  return ownMajor > major || (ownMajor === major && ownMinor >= minor);
}
