import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { isRecord, parseJson, textOf } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { ProgramError } from "../../../lib/host/programs/index.ts";
import type { RegistryCredentials } from "../../cri/api/index.ts";
import { type Login, loginsIn, registryOf } from "../config/index.ts";
import { FILE_MS } from "./limits.ts";
import { Memory } from "./memory.ts";
import { askProgram } from "./program.ts";

export interface DockerLoginsOptions {
  readonly clock: Clock;
  readonly log: Pick<Log, "warn">;
  /** The first of these folders that has a readable `config.json` is used. */
  readonly folders: readonly string[];
  /** If no `config.json` is found, these folders are searched for the older `.dockercfg`. */
  readonly legacyFolders: readonly string[];
}
/** What `docker login` writes. */
interface DockerFile {
  readonly auths?: Readonly<Record<string, Login>> | null;
  /** Names of programs that keep logins, by registry; and one for all others. */
  readonly credHelpers?: Readonly<Record<string, string>> | null;
  readonly credsStore?: string | null;
}
/** Where its helpers keep the login of Docker Hub. */
const HUB_SERVER = "https://index.docker.io/v1/";
const TOKEN_USER = "<token>";
/** A helper prints this, and fails, if it works but has no login for the registry. */
const NO_LOGIN = "credentials not found in native keychain";

export const isUsable = ({ username, password, token }: RegistryCredentials): boolean => username !== "" || password !== "" || token !== "";

/** Reads the credentials that `docker login` stored, for a node and for the commands that pull and push. */
export class DockerLogins {
  readonly #o: DockerLoginsOptions;
  readonly #file: Memory<DockerFile>;
  readonly #kept: Memory<readonly RegistryCredentials[]>;
  constructor(options: DockerLoginsOptions) {
    this.#o = options;
    this.#file = new Memory(options.clock);
    this.#kept = new Memory(options.clock);
  }

  /** Returns the logins in the order in which they are tried. A failing file or helper is logged and skipped. */
  async for(image: string): Promise<readonly RegistryCredentials[]> {
    let file = this.#file.get("");
    if (file === undefined) {
      file = await this.#readFirstFile();
      this.#file.set("", file, FILE_MS);
    }
    return [...loginsIn(image, file.auths ?? {}), ...(await this.#keptFor(registryOf(image), file))].filter(isUsable);
  }
  async #keptFor(registry: string, { credHelpers, credsStore }: DockerFile): Promise<readonly RegistryCredentials[]> {
    const own = Object.entries(credHelpers ?? {}).find(([address]) => registryOf(`${address.replace(/^https?:\/\//, "")}/x`) === registry);
    const helper = own?.[1] ?? credsStore ?? "";
    if (!/^[\w.-]+$/.test(helper)) return [];
    const known = this.#kept.get(registry);
    if (known !== undefined) return known;
    const found = await this.#askHelper(`docker-credential-${helper}`, registry === "docker.io" ? HUB_SERVER : registry);
    this.#kept.set(registry, found, FILE_MS);
    return found;
  }
  async #askHelper(program: string, server: string): Promise<readonly RegistryCredentials[]> {
    const { clock, log } = this.#o;
    try {
      const { Username = "", Secret = "" } = parseJson(await askProgram(clock, program, ["get"], { input: server })) as {
        readonly Username?: string;
        readonly Secret?: string;
      };
      return [
        Username === TOKEN_USER ? { username: "", password: "", token: Secret } : { username: Username, password: Secret, token: "" },
      ];
    } catch (error) {
      const hasNoLogin = error instanceof ProgramError && error.result?.stdout.includes(NO_LOGIN);
      if (!hasNoLogin) log.warn(`cannot get the login for ${server} from ${program}`, { why: reasonOf(error) });
      return [];
    }
  }

  async #readFirstFile(): Promise<DockerFile> {
    for (const folder of this.#o.folders) {
      const file = await this.#readJson<DockerFile>(join(folder, "config.json"));
      if (file !== undefined) return file;
    }
    for (const folder of this.#o.legacyFolders) {
      const auths = await this.#readJson<NonNullable<DockerFile["auths"]>>(join(folder, ".dockercfg"));
      if (auths !== undefined) return { auths };
    }
    return {};
  }
  async #readJson<T>(path: string): Promise<T | undefined> {
    try {
      const value: unknown = parseJson(textOf(await readFile(path)));
      return isRecord(value) ? (value as T) : undefined;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT")
        this.#o.log.warn(`cannot read the logins in ${path}`, { why: reasonOf(error) });
      return undefined;
    }
  }
}

/** The message of a SyntaxError quotes the input, which may hold a password. */
const reasonOf = (error: unknown): string => (error instanceof SyntaxError ? "invalid JSON" : (error as Error).message);
