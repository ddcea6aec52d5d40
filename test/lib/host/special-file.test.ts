import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { isSpecialFile } from "../../../src/lib/host/folders/index.ts";
import { folderFor } from "../../kit/folder.ts";

test.skipIf(process.platform === "win32")("devices and links to descriptors are special, and links to files are not", () => {
  const folder = folderFor("trimast-special-");
  writeFileSync(join(folder, "file"), "");
  const links = { toFile: "file", toDevice: "/dev/null", toDescriptor: "/proc/self/fd/999" };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(folder, name));
  const names = [".", "file", "absent", ...Object.keys(links)];
  expect(names.filter((name) => isSpecialFile(join(folder, name)))).toEqual(["toDevice", "toDescriptor"]);
});
