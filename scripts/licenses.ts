// The notices of the libraries that the build copies into dist.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

const PACKAGE_FOLDER = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;

function noticeOf(folder: string): string {
  const { name, version, license }: Record<"name" | "version" | "license", string> = JSON.parse(
    readFileSync(join(folder, "package.json"), "utf8"),
  );
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
  if (files.length === 0) throw new Error(`${name} is bundled, but has no licence file to pass on`);
  const text = files.map((file) => readFileSync(join(folder, file), "utf8").trim()).join("\n\n");
  return `## ${name} ${version} (${license})\n\n\`\`\`\`\n${text}\n\`\`\`\`\n`;
}

/** `inputs` are the paths of all files that went into a bundle. */
export function licensesText(inputs: readonly string[]): string {
  const folders = inputs.flatMap((path) => PACKAGE_FOLDER.exec(path.replaceAll("\\", "/").replace("\0", ""))?.[1] ?? []);
  const notices = [...new Set(folders.map((folder) => resolve(folder)))].map(noticeOf);
  return `# Bundled libraries\n\nThe files of this folder contain these libraries. The build writes this list.\n\n${notices.sort().join("\n")}`;
}
