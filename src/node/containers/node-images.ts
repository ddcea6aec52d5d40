import { join } from "node:path";
import { useNodeUmask } from "../../lib/host/folders/index.ts";
import { ImageStore, type LayerId, type PullOptions } from "../images/index.ts";
import { type ImageService, type NodeImages, nodeImages, serveImages } from "../images/service/index.ts";
import { type ContainerRecord, Records } from "./records.ts";

export const imageSocket = (directory: string): string => join(directory, "images.sock");

/** The images of a runtime's directory, for this process alone. Others use them through a socket. */
export async function openImages(
  directory: string,
  layersInUse: () => Iterable<LayerId>,
  registries?: Omit<PullOptions, "credentials">,
): Promise<{ readonly images: ImageStore; readonly service: ImageService }> {
  useNodeUmask();
  let images: ImageStore | undefined;
  const service = await serveImages(imageSocket(directory), async () => {
    images = await ImageStore.open(join(directory, "images"), { layersInUse });
    return nodeImages(images, registries);
  });
  return { images: images as ImageStore, service };
}

/** For a node that does not run. Its containers may go on without it, and keep their layers. */
export async function openStoppedImages(directory: string): Promise<{ readonly images: NodeImages; close(): void }> {
  const containers = new Records<ContainerRecord>(join(directory, "containers"), "container.json");
  await containers.load();
  const layers = containers.all().flatMap((container) => container.layers);
  const { images, service } = await openImages(directory, () => layers);
  return { images: nodeImages(images), close: () => service.close() };
}
