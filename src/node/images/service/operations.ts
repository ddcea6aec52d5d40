import type { ByteSource, ImageStore, ImportedImage, PullOptions, RegistryCredentials } from "../index.ts";

export type NodeImage = Pick<ImportedImage, "id" | "tags" | "digests" | "sizeBytes" | "replacedNames">;

/** What people do with the images of a node. */
export interface NodeImages {
  list(): Promise<readonly NodeImage[]>;
  /** Imports an OCI or Docker archive, which may be compressed. `name` replaces the names in the archive. */
  import(archive: ByteSource, name?: string): Promise<readonly NodeImage[]>;
  /** Takes the name away, and the image with its last one. False: there is none. */
  remove(name: string): Promise<boolean>;
  pull(name: string, credentials?: RegistryCredentials): Promise<NodeImage>;
  /** `to`: its name in the registry, if that is another one. */
  push(
    name: string,
    options: { readonly to?: string | undefined; readonly credentials?: RegistryCredentials | undefined },
  ): Promise<NodeImage>;
}

export function nodeImages(store: ImageStore, registries: Omit<PullOptions, "credentials"> = {}): NodeImages {
  return {
    list: async () => store.list().map(listed),
    import: async (archive, name) => (await store.import(archive, name)).map(listed),
    remove: (name) => store.untag(name),
    pull: async (name, credentials) => listed(await store.pull(name, { ...registries, credentials })),
    push: async (name, { to = name, credentials }) => listed(await store.push(name, { ...registries, to, credentials })),
  };
}
const listed = ({ id, tags, digests, sizeBytes, replacedNames }: ImportedImage): NodeImage => ({
  id,
  tags,
  digests,
  sizeBytes,
  ...(replacedNames && { replacedNames }),
});
