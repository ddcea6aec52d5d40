import { encodeJson, parseDuration, parseJson } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { RegistryCredentials } from "../../cri/api/index.ts";
import { type Login, loginsIn, matchesImage, repositoryName } from "../config/index.ts";
import { Memory } from "./memory.ts";
import { askProgram } from "./program.ts";
import type { ProviderSettings } from "./provider-config.ts";

type Logins = Readonly<Record<string, Login>>;
interface Answer {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly cacheKeyType?: string;
  readonly cacheDuration?: string;
  readonly auth?: Logins | null;
}
const GLOBAL = "<global>";

/** Asks one program for logins, and remembers them for as long as it says. */
export class LoginProvider {
  readonly #settings: ProviderSettings;
  readonly #clock: Clock;
  readonly #known: Memory<Logins>;
  /** Pods that start together ask once. */
  readonly #asking = new Map<string, Promise<Logins>>();
  constructor(settings: ProviderSettings, clock: Clock) {
    this.#settings = settings;
    this.#clock = clock;
    this.#known = new Memory(clock);
  }

  async for(image: string): Promise<readonly RegistryCredentials[]> {
    if (!this.#settings.matchImages.some((pattern) => matchesImage(pattern, image))) return [];
    const name = repositoryName(image);
    const known = [name, registryIn(name), GLOBAL].map((key) => this.#known.get(key)).find((logins) => logins !== undefined);
    return loginsIn(image, known ?? (await this.#askOnce(name)));
  }
  #askOnce(name: string): Promise<Logins> {
    const asking = this.#asking.get(name) ?? this.#ask(name).finally(() => this.#asking.delete(name));
    this.#asking.set(name, asking);
    return asking;
  }
  async #ask(image: string): Promise<Logins> {
    const { program, args, env, apiVersion, defaultCacheMs } = this.#settings;
    const input = encodeJson({ kind: "CredentialProviderRequest", apiVersion, image });
    const answer = answerOf(await askProgram(this.#clock, program, args, { input, env: { ...process.env, ...env } }));
    if (answer.kind !== "CredentialProviderResponse" || answer.apiVersion !== apiVersion)
      throw new Error(`${program} answered ${answer.apiVersion} ${answer.kind}, not a CredentialProviderResponse of ${apiVersion}`);
    const key = { Image: image, Registry: registryIn(image), Global: GLOBAL }[answer.cacheKeyType ?? ""];
    if (key === undefined) throw new Error(`credential provider plugin did not return a valid cacheKeyType: ${answer.cacheKeyType}`);
    const nanos = answer.cacheDuration === undefined ? undefined : parseDuration(answer.cacheDuration);
    const logins = answer.auth ?? {};
    this.#known.set(key, logins, nanos === undefined ? defaultCacheMs : Number(nanos) / 1e6);
    return logins;
  }
}
const registryIn = (name: string): string => name.split("/")[0] ?? "";
/** Its text may hold passwords: no error repeats it. */
function answerOf(text: string): Answer {
  try {
    return (parseJson(text) ?? {}) as Answer;
  } catch {
    throw new Error("error decoding credential provider plugin response from stdout");
  }
}
