import { existsSync } from "node:fs";
import { link, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { IMAGES_FILE, type NamedManifest } from "./image-store.ts";

/**
 * Gives a store that was never opened the images that people imported into another one on the same disk, which may be in use. Blobs never change, so they
 * are linked, and take no room. Images of registries are pulled when pods need them.
 */
export async function seedImages(directory: string, from: string): Promise<void> {
  const list = join(directory, IMAGES_FILE);
  if (existsSync(list)) return;
  const text = await readFile(join(from, IMAGES_FILE), "utf8").catch(() => '{"images":[]}');
  const { images } = JSON.parse(text) as { readonly images: readonly NamedManifest[] };
  const imported = images.flatMap(({ archived = [], ...image }) => (archived.length === 0 ? [] : [{ ...image, archived, tags: archived }]));
  if (imported.length === 0) return;
  const [to, source] = [directory, from].map((store) => join(store, "blobs/sha256")) as [string, string];
  await mkdir(to, { recursive: true });
  for (const name of await readdir(source))
    await link(join(source, name), join(to, name)).catch((error: NodeJS.ErrnoException) => {
      // It was removed meanwhile, or linked by a start that did not end.
      if (error.code !== "ENOENT" && error.code !== "EEXIST") throw error;
    });
  await writeFile(list, JSON.stringify({ images: imported }), { mode: 0o600 });
}
