import type { Json } from "../../../../../src/kube/meta/index.ts";
import { serveWebhook, type TestWebhook } from "../../../../kit/webhook.ts";

type Fields = { [key: string]: unknown };
export interface Door extends Fields {
  apiVersion: string;
  metadata: Fields;
  spec: Fields;
}
export interface Review {
  readonly apiVersion: string;
  readonly kind: string;
  readonly request: { readonly uid: string; readonly desiredAPIVersion: string; readonly objects: readonly Door[] };
}

/** v1 has "host:port" as one text, v2 has two fields. */
export function converted(door: Door, apiVersion: string): Door {
  const { hostPort, host, port, ...spec } = door.spec;
  const [first, second] = String(hostPort).split(":");
  const own = apiVersion.endsWith("/v1") ? { hostPort: `${host}:${port}` } : { host: first, port: Number(second) };
  return { ...door, apiVersion, spec: { ...spec, ...own } };
}
export const answerTo = ({ apiVersion, kind, request }: Review, objects?: readonly unknown[]): Fields => ({
  apiVersion,
  kind,
  response: {
    uid: request.uid,
    result: { status: "Success" },
    convertedObjects: objects ?? request.objects.map((o) => converted(o, request.desiredAPIVersion)),
  },
});

/** A conversion webhook on loopback that remembers what it was asked. */
export class Converter {
  readonly asked: Review[] = [];
  /** The answer to the next questions; a promise holds it back. */
  answer: (review: Review) => unknown = (review) => answerTo(review);
  readonly #server: TestWebhook;
  private constructor(server: TestWebhook) {
    this.#server = server;
    server.answer = async ({ body }) => {
      const review = body as unknown as Review;
      this.asked.push(review);
      return (await this.answer(review)) as Json;
    };
  }
  static async start(): Promise<Converter> {
    return new Converter(await serveWebhook(() => null));
  }
  get clientConfig(): Fields {
    return { url: `${this.#server.url}/convert`, caBundle: this.#server.caBundle };
  }
  /** How many objects were sent since the last call, question by question. */
  takeCounts(): readonly number[] {
    return this.asked.splice(0).map(({ request }) => request.objects.length);
  }
  stop(): Promise<void> {
    return this.#server.stop();
  }
}

const schemaOf = (properties: Fields): Fields => ({
  openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties: { ...properties, note: { type: "string" } } } } },
});
const V1 = schemaOf({ hostPort: { type: "string" }, color: { type: "string", default: "red" } });
const V2 = schemaOf({ host: { type: "string" }, port: { type: "integer", minimum: 1 }, color: { type: "string" } });

/** Doors in two versions, stored in one of them. */
export const definition = (clientConfig: Fields, storage: "v1" | "v2" = "v1", reviews: readonly string[] = ["v1"]) => ({
  metadata: { name: "doors.ex.dev" },
  spec: {
    group: "ex.dev",
    scope: "Namespaced",
    names: { plural: "doors", kind: "Door" },
    conversion: { strategy: "Webhook", webhook: { clientConfig, conversionReviewVersions: reviews } },
    versions: [
      { name: "v1", served: true, storage: storage === "v1", schema: V1, selectableFields: [{ jsonPath: ".spec.hostPort" }] },
      { name: "v2", served: true, storage: storage === "v2", schema: V2, selectableFields: [{ jsonPath: ".spec.host" }] },
    ],
  },
});
