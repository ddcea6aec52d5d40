import {
  badRequest,
  type FieldSelector,
  type KubeObject,
  type LabelSelector,
  matchesLabels,
  parseFieldSelector,
  parseLabelSelector,
  SelectorError,
} from "../../../kube/meta/index.ts";
import { getStorageCodec, prefixOf } from "../registry/index.ts";
import { type CachedObject, type FieldMatch, matchKey, matchLabel, matchNodeName, type Sought, sought } from "../storage/index.ts";
import { isConverted } from "./ahead.ts";
import { type Exchange, hasSelectedName, targetOf } from "./exchange.ts";

/** Objects that are stored nowhere, by the selectors of the request. */
export function selected(x: Exchange, objects: readonly KubeObject[]): readonly KubeObject[] {
  const labels = labelsOf(x.info.query.get("labelSelector") ?? "");
  const fields = fieldsOf(x, x.info.query.get("fieldSelector") ?? "");
  return objects.filter((o) => matchesLabels(labels, o.metadata.labels) && fields.every((holds) => holds(o)));
}

/** Which objects a list or watch is about. */
export interface Filter {
  /** No selector: nothing is decoded to find out. */
  readonly selectsEverything: boolean;
  /** The cache uses this term to find the objects that may match. */
  readonly term: FieldMatch | undefined;
  matches(item: CachedObject): boolean;
}

export function filterOf(x: Exchange, options: { readonly labelSelector: string; readonly fieldSelector: string }): Filter {
  const labels = labelsOf(options.labelSelector);
  const fields = fieldsOf(x, options.fieldSelector);
  const { decode } = getStorageCodec(x.found.row);
  const terms = parseFieldSelector(options.fieldSelector);
  const texts = isPacked(x) ? textsOf(labels, terms) : [];
  return {
    selectsEverything: labels.length === 0 && fields.length === 0 && x.info.name === "",
    term: termOf(x, labels, terms),
    matches: (item) => {
      if (!hasSelectedName(x, item)) return false;
      for (const text of texts) if (!item.mayHave(text)) return false;
      const object = item.object(decode);
      return matchesLabels(labels, object.metadata.labels) && fields.every((holds) => holds(object));
    },
  };
}

/**
 * Returns the narrowest term that the selectors require. A conversion webhook may change labels, and a custom kind's defaults may change
 * any field.
 */
function termOf(x: Exchange, labels: LabelSelector, fields: FieldSelector): FieldMatch | undefined {
  const { row } = x.found;
  if (row.stored === undefined || isConverted(x)) return undefined;
  if (x.info.name !== "" && (x.info.namespace !== "" || !row.namespaced)) return matchKey(prefixOf(targetOf(x)) + x.info.name);
  const node = fields.find(({ label, equal, value }) => label === "spec.nodeName" && equal && NEEDS_NO_ESCAPE.test(value));
  if (node !== undefined && row.custom === undefined) return matchNodeName(node.value);
  const label = labels.find(({ operator, values }) => ["=", "==", "in"].includes(operator) && values.length === 1);
  return label && matchLabel(label.key, label.values[0] ?? "");
}

/** Of events. The cache keeps them packed, and each field that selects them is a text as it is stored. */
const isPacked = ({ found }: Exchange): boolean => found.row.stored?.ttlSeconds !== undefined;
const NEEDS_NO_ESCAPE = /^[\w.:/-]+$/;
/** Texts that each selected object has. `kubectl describe` asks for the few events of one object among all of an hour. */
function textsOf(labels: LabelSelector, fields: FieldSelector): readonly Sought[] {
  const ofLabels = labels.flatMap(({ operator, values }) => (operator === "=" || operator === "==" ? values : []));
  const ofFields = fields.flatMap(({ equal, value }) => (equal ? [value] : []));
  return [...ofLabels, ...ofFields].filter((text) => NEEDS_NO_ESCAPE.test(text)).map(sought);
}

function labelsOf(text: string): LabelSelector {
  try {
    return parseLabelSelector(text);
  } catch (error) {
    throw asBadRequest(error);
  }
}
function fieldsOf(x: Exchange, text: string): readonly ((object: KubeObject) => boolean)[] {
  let selector: FieldSelector;
  try {
    selector = parseFieldSelector(text);
  } catch (error) {
    throw asBadRequest(error);
  }
  return selector.map((term) => {
    const read = x.found.version.fieldLabels.get(term.label);
    if (!read) throw badRequest(unsupported(x, term.label));
    return (object: KubeObject) => (read(object) === term.value) === term.equal;
  });
}
/** Kinds that can be selected by nothing but their names say so in other words, and two in words of their own. */
function unsupported({ found: { row, version } }: Exchange, label: string): string {
  if (row.group === "batch" && row.kind === "Job") return `field label ${JSON.stringify(label)} not supported for Job`;
  if (row.kind === "ResourceSlice") return `field label not supported for ${row.group}/${version.name}, Kind=${row.kind}: ${label}`;
  const byNameOnly = version.fieldLabels.size === 2 && version.fieldLabels.has("metadata.namespace") && version.schema().protobuf;
  return byNameOnly
    ? `${JSON.stringify(label)} is not a known field selector: only "metadata.name", "metadata.namespace"`
    : `field label not supported: ${label}`;
}
const asBadRequest = (error: unknown): unknown => (error instanceof SelectorError ? badRequest(error.message) : error);
