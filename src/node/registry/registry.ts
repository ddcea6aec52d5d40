import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import type { ClientTls } from "../../lib/http/index.ts";
import type { HttpResponse, IncomingRequest } from "../../lib/http/types.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";
import { isRegistry } from "../images/format/index.ts";
import { BlobStore, DiskRoom, ImageFormatError, NoRoomError, RegistryError } from "../images/index.ts";
import type { Asked, MayRequest } from "./access.ts";
import { BlobPages, blobAnswer } from "./blob-pages.ts";
import { Catalog } from "./catalog/index.ts";
import { Copies } from "./copies.ts";
import { type ErrorCode, Refusal } from "./errors.ts";
import { Holdings } from "./holdings.ts";
import { type Maintained, maintain } from "./maintenance.ts";
import { ManifestPages } from "./manifest-pages.ts";
import { Mirror, type Place } from "./mirror.ts";
import { bytes, json, queryOf } from "./responses.ts";
import { PREFIX, parseRoute, type Route } from "./route.ts";
import { Uploads } from "./uploads.ts";

export interface RegistryOptions {
  readonly etcd: EtcdApi;
  readonly clock: Clock;
  readonly log: Log;
  /** Directory of this master's blobs. */
  readonly directory: string;
  /** This master's name. */
  readonly name: string;
  /** Identifies it to the other masters. */
  readonly tls: ClientTls;
  /** Registries whose images are fetched for nodes. Default: none. */
  readonly mirrorOf?: readonly string[];
}

const MAINTAIN_MS = 10 * 60_000;
const METHODS: Readonly<Record<Route["kind"], readonly string[]>> = {
  base: ["GET", "HEAD"],
  catalog: ["GET"],
  tags: ["GET"],
  manifest: ["GET", "HEAD", "PUT", "DELETE"],
  blob: ["GET", "HEAD"],
  uploads: ["POST"],
  upload: ["GET", "PATCH", "PUT", "DELETE"],
  copy: ["GET", "HEAD", "PUT"],
};

/** One master's part of the cluster's registry. */
export class Registry {
  readonly #options: RegistryOptions;
  readonly #manifests: ManifestPages;
  readonly #blobs: BlobPages;
  readonly #uploads: Uploads;
  readonly #maintained: Maintained;
  readonly #tidying: DelayedTask;
  #mirror: Promise<Mirror> | undefined;

  private constructor(options: RegistryOptions, catalog: Catalog, blobs: BlobStore) {
    const { name, tls, clock, log } = options;
    const wallMs = (): number => clock.wallMs();
    const copies = new Copies({ name, catalog, blobs, tls });
    this.#options = options;
    this.#uploads = new Uploads(join(options.directory, "uploads"), wallMs);
    const holdings = new Holdings(catalog);
    this.#manifests = new ManifestPages(catalog, holdings);
    this.#blobs = new BlobPages({ name, catalog, blobs, copies, uploads: this.#uploads, holdings, wallMs });
    this.#maintained = { name, catalog, blobs, copies, wallMs };
    this.#tidying = new DelayedTask({
      clock,
      onError: (error) => log.warn("registry cleanup failed, retrying", { why: error.message }),
      rerunDelayMs: MAINTAIN_MS,
      // It is never done.
      run: () => this.maintain().then(() => false),
    });
  }
  static async open(options: RegistryOptions): Promise<Registry> {
    await mkdir(options.directory, { recursive: true, mode: 0o700 });
    const registry = new Registry(options, new Catalog(options.etcd, options.clock), await BlobStore.open(options.directory));
    await registry.#uploads.open();
    registry.#tidying.scheduleAfter(MAINTAIN_MS);
    return registry;
  }
  close(): void {
    this.#tidying.stop();
  }

  /** `mayRequest` knows the client's rights. That it may send this request, as its path reads, was checked before. */
  async handle(request: IncomingRequest, mayRequest: MayRequest): Promise<HttpResponse> {
    try {
      return await this.#answer({ request, mayRequest });
    } catch (error) {
      const code = error instanceof ImageFormatError ? codeOf(error) : error instanceof NoRoomError ? "NO_ROOM" : undefined;
      const refusal = code === undefined ? error : new Refusal(code, (error as Error).message, { cause: error });
      if (refusal instanceof Refusal) return json(refusal.status, { errors: [{ code: refusal.sentCode, message: refusal.message }] });
      throw error;
    }
  }
  async #answer(asked: Asked): Promise<HttpResponse> {
    const { request } = asked;
    const named = parseRoute(pathOf(request));
    if (named === undefined) throw new Refusal("NAME_INVALID", "the registry has no such page");
    if (!METHODS[named.kind].includes(request.method)) throw new Refusal("UNSUPPORTED", `${request.method} is not possible here`);
    const { route, origin } = await this.#meant(named, asked);
    switch (route.kind) {
      case "base":
        return json(200, {});
      case "catalog":
        return this.#manifests.repositories(asked);
      case "tags":
        return this.#manifests.tags(route, request);
      case "manifest":
        return this.#manifest(route, asked, origin);
      case "blob":
        return this.#blob(route, request, origin);
      case "uploads":
        return this.#blobs.begin(route, asked);
      case "upload":
        return this.#blobs.upload(route, request);
      case "copy":
        return this.#blobs.copy(route, request);
    }
  }

  /**
   * What a request means after its parameter `ns`, by which nodes and containerd ask a mirror for images of another registry. What was pushed for
   * that registry is kept below its name, so it is that repository for which the client needs a right.
   */
  async #meant(route: Route, { request, mayRequest }: Asked): Promise<{ readonly route: Route; readonly origin?: Place }> {
    // The address of an upload came from here, and says all.
    if (!("repository" in route) || route.kind === "upload") return { route };
    const registry = await this.#otherRegistry(request);
    if (registry === undefined) return { route };
    const repository = `${registry}/${route.repository}`;
    const path = `${PREFIX}${registry}/${pathOf(request).slice(PREFIX.length)}`;
    if (!(await mayRequest(request.method, path))) throw new Refusal("DENIED", `${request.method} is not allowed for ${path}`);
    return { route: { ...route, repository }, origin: { registry, repository: route.repository } };
  }
  /** undefined: it is this one, perhaps by another address. */
  async #otherRegistry(request: IncomingRequest): Promise<string | undefined> {
    const registry = queryOf(request).get("ns") ?? "";
    if (registry === "") return undefined;
    if (!isRegistry(registry)) throw new Refusal("NAME_INVALID", "the parameter ns is not the name of a registry");
    const own = [...(await this.#maintained.catalog.masters()).values()].map(({ host }) => host);
    return own.includes(registry.replace(/^localhost:/, "127.0.0.1:")) ? undefined : registry;
  }

  async #manifest(route: ManifestRoute, asked: Asked, origin: Place | undefined): Promise<HttpResponse> {
    // They go into the master's store, which lies on the same disk.
    if (asked.request.method === "PUT") new DiskRoom(this.#options.directory).take(0);
    // What people pushed for another registry comes before what that one has.
    return this.#manifests.manifest(route, asked).catch(async (error: unknown) => {
      const isRead = asked.request.method === "GET" || asked.request.method === "HEAD";
      if (!(isRead && isUnknown(error, "MANIFEST_UNKNOWN") && this.#isMirrored(origin))) throw error;
      const mirror = await this.#openMirror();
      const { digest, type, bytes: body } = await mirror.manifest(origin, route.reference).catch(unknownManifest);
      return bytes(200, type, body, [["docker-content-digest", digest]]);
    });
  }
  async #blob(route: BlobRoute, request: IncomingRequest, origin: Place | undefined): Promise<HttpResponse> {
    return this.#blobs.blob(route, request).catch(async (error: unknown) => {
      if (!(request.method === "GET" && isUnknown(error, "BLOB_UNKNOWN") && this.#isMirrored(origin))) throw error;
      const mirror = await this.#openMirror();
      const { sizeBytes, read } = await mirror.blob(origin, route.digest).catch(unknownBlob);
      return blobAnswer(request, { digest: route.digest, sizeBytes }, read);
    });
  }

  #isMirrored(origin: Place | undefined): origin is Place {
    return origin !== undefined && this.#options.mirrorOf?.includes(origin.registry) === true;
  }
  #openMirror(): Promise<Mirror> {
    const { directory, clock } = this.#options;
    this.#mirror ??= Mirror.open({ directory: join(directory, "mirror"), wallMs: () => clock.wallMs() }).catch((error: unknown) => {
      // A full disk has room again later.
      this.#mirror = undefined;
      throw error;
    });
    return this.#mirror;
  }

  /** Removes what no manifest names, and replaces copies that were lost. */
  async maintain(): Promise<void> {
    await this.#uploads.removeIdle();
    await maintain(this.#maintained);
  }
}

type ManifestRoute = Extract<Route, { readonly kind: "manifest" }>;
type BlobRoute = Extract<Route, { readonly kind: "blob" }>;
const pathOf = ({ url }: IncomingRequest): string => url.split("?")[0] as string;
const isUnknown = (error: unknown, code: ErrorCode): boolean => error instanceof Refusal && error.code === code;

const refuseAs =
  (code: ErrorCode) =>
  (error: unknown): never => {
    if (!(error instanceof RegistryError)) throw error;
    throw new Refusal(error.code === "unavailable" ? "UNAVAILABLE" : code, error.message, { cause: error });
  };
const unknownManifest = refuseAs("MANIFEST_UNKNOWN");
const unknownBlob = refuseAs("BLOB_UNKNOWN");

const codeOf = ({ message }: ImageFormatError): ErrorCode => (message.includes("digest is") ? "DIGEST_INVALID" : "MANIFEST_INVALID");
