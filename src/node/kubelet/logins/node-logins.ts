import { join } from "node:path";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { RegistryCredentials } from "../../cri/api/index.ts";
import { DockerLogins, isUsable } from "./docker-file.ts";
import { LoginProvider } from "./provider.ts";
import { type ProviderPlaces, readProviders } from "./provider-config.ts";

export interface NodeLoginsOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** The node's folder: its files go before those of the machine. */
  readonly root: string;
  /** The home of the user that the node runs as. */
  readonly home: string;
  readonly providers: ProviderPlaces | undefined;
}

/** Logins that the node has for all its pods, besides those of their secrets. */
export class NodeLogins {
  readonly #options: NodeLoginsOptions;
  readonly #sources: readonly Pick<LoginProvider, "for">[];
  private constructor(options: NodeLoginsOptions, providers: readonly LoginProvider[]) {
    this.#options = options;
    const { clock, log, root, home } = options;
    // A kubelet searches the same folders, and also its working directory.
    const places = { folders: [root, join(home, ".docker"), "/.docker"], legacyFolders: [root, home, "/"] };
    this.#sources = [new DockerLogins({ clock, log, ...places }), ...providers];
  }
  /** Rejects if the providers cannot be used as they are configured. */
  static async open(options: NodeLoginsOptions): Promise<NodeLogins> {
    const settings = options.providers === undefined ? [] : await readProviders(options.providers);
    return new NodeLogins(
      options,
      settings.map((one) => new LoginProvider(one, options.clock)),
    );
  }

  /** Those that may be good for an image, in the order in which they are tried. A source that fails has none: the registry may need none. */
  async for(image: string): Promise<readonly RegistryCredentials[]> {
    const failed = ({ message }: Error): readonly RegistryCredentials[] => {
      this.#options.log.warn("cannot get a login for an image", { image, why: message });
      return [];
    };
    const found = await Promise.all(this.#sources.map((source) => source.for(image).catch(failed)));
    return found.flat().filter(isUsable);
  }
}
