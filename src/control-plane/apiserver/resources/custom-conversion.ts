import { apiVersionOf, copyJson, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { asVersion, type CustomKind, inKeyOrder, settleStored } from "../../../kube/schema/index.ts";
import { toStorageWithoutWebhook, withHiddenFields } from "./hollow-conversion.ts";
import type { Abortable, AskConverter, AskedConversion, StoredAs } from "./types.ts";

/** The versions of a custom kind, by name. */
export type Kinds = ReadonlyMap<string, CustomKind>;
interface Versions {
  /** The one that a row shows. */
  readonly kind: CustomKind;
  readonly storage: CustomKind;
  readonly kinds: Kinds;
}

/** How objects of a custom kind come from the store, and go there. */
export function conversionOf({ kind, storage, kinds }: Versions, converter: AskConverter | undefined): NonNullable<StoredAs["convert"]> {
  const settle = (object: KubeObject): KubeObject => {
    const [, version = ""] = object.apiVersion.split("/");
    return settleStored(kinds.get(version) ?? storage, object);
  };
  return {
    read: (object) => inKeyOrder(asVersion(kind, settle(object)) as Json) as KubeObject,
    write: (object) => {
      if (object.apiVersion === apiVersionOf(storage.gvk)) return object;
      return asVersion(storage, copyJson(object as Json) as KubeObject);
    },
    ...(converter === undefined ? {} : { asked: askedConversion({ kind, storage, kinds }, settle, converter) }),
  };
}

/** Holds the objects that were converted without their webhook. */
const APPROXIMATE = new WeakSet<KubeObject>();

function askedConversion({ kind, storage, kinds }: Versions, settle: AskedConversion["settle"], ask: AskConverter): AskedConversion {
  return {
    apiVersion: apiVersionOf(kind.gvk),
    settle,
    isApproximate: (shown) => APPROXIMATE.has(shown),
    withHiddenFields: (changed, visible, original) => withHiddenFields(kind, changed, visible, original),
    toShown: (objects, work) => inVersion(kind, objects, ask, work),
    toStorage: (object, work, replaced) => {
      const withoutWebhook = (): KubeObject => {
        const previous = replaced && settle(replaced.read());
        const previousKind = kinds.get(previous?.apiVersion.split("/")[1] ?? "") ?? storage;
        return inKeyOrder(toStorageWithoutWebhook({ kind, storage, previousKind }, object, previous) as Json) as KubeObject;
      };
      if (replaced?.wasApproximated) return withoutWebhook();
      if (object.apiVersion === apiVersionOf(storage.gvk)) return object;
      const asked = ask([object], apiVersionOf(storage.gvk), work);
      return asked.then((answer) => (answer === undefined ? withoutWebhook() : asAnswered(storage, answer[0] as KubeObject)));
    },
  };
}

/** Sends the objects of other versions, all at once, and puts the answers where they were. */
function inVersion(
  kind: CustomKind,
  objects: readonly KubeObject[],
  ask: AskConverter,
  work: Abortable | undefined,
): readonly KubeObject[] | Promise<readonly KubeObject[]> {
  const apiVersion = apiVersionOf(kind.gvk);
  const others = objects.filter((o) => o.apiVersion !== apiVersion);
  if (others.length === 0) return objects;
  return ask(others, apiVersion, work).then((answer) => {
    const made = (answer ?? others.map((o) => asVersion(kind, copyJson(o as Json) as KubeObject))).map((o) => asAnswered(kind, o));
    if (answer === undefined) for (const object of made) APPROXIMATE.add(object);
    const next = made.values();
    return objects.map((o) => (o.apiVersion === apiVersion ? o : (next.next().value as KubeObject)));
  });
}
/** What a webhook answers is pruned by the schema of its version. */
function asAnswered(kind: CustomKind, object: KubeObject): KubeObject {
  kind.settle(object as JsonObject, { dropInvalid: true });
  return inKeyOrder(object as Json) as KubeObject;
}
