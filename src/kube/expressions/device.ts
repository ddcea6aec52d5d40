import type { DeviceAttribute } from "../api/index.ts";
import {
  ArrayList,
  BOOL_DECL,
  CelMap,
  type CelValue,
  celTypes,
  compile,
  type DeclType,
  environment,
  evaluate,
  field,
  lazyMap,
  mapDecl,
  objectDecl,
  QUANTITY,
  quantityValue,
  type Result,
  STRING_DECL,
  scalar,
  semverValue,
} from "../cel/index.ts";
import { declaredName, type Problem } from "./compile.ts";
import { ATTRIBUTE_MAX, ATTRIBUTES_MAX, DOMAIN_MAX, IDENTIFIER_MAX, SELECTOR_COST_MAX } from "./limits.ts";

const sized = (type: DeclType, maxElements: number): DeclType => ({ ...type, maxElements });
const domain = sized(STRING_DECL, DOMAIN_MAX);
const identifier = sized(STRING_DECL, IDENTIFIER_MAX);
/** A text, a number, a flag or a version: checked only when it is evaluated. */
const ATTRIBUTE = scalar(celTypes.ANY, { min: 1, max: ATTRIBUTE_MAX });
const byDomain = (value: DeclType): DeclType => mapDecl(mapDecl(value, ATTRIBUTES_MAX, identifier), ATTRIBUTES_MAX, domain);
/** The variable `device` of selectors. */
const DEVICE: DeclType = objectDecl("kubernetes.DRADevice", [
  field("driver", domain, true),
  field("allowMultipleAllocations", sized(BOOL_DECL, 1), true),
  field("attributes", byDomain(ATTRIBUTE), true),
  field("capacity", byDomain(scalar(QUANTITY, { min: 8 })), true),
]);
const ENVIRONMENT = environment({ variables: { device: DEVICE }, bind: true });

/** The greatest size of what is below `device`. An attribute may be written as a field: all are as large as the largest. */
function sizeOf(path: readonly string[]): number | undefined {
  if (path[0] !== "device") return undefined;
  let at: DeclType | undefined = DEVICE;
  for (const step of path.slice(1)) {
    if (step === "@items" || step === "@values") at = at?.elem;
    else if (step === "@keys") at = at?.key;
    else at = at?.fields?.get(step)?.type ?? (at?.elem === ATTRIBUTE ? ATTRIBUTE : undefined);
    if (at === undefined) return undefined;
  }
  return at.maxElements;
}

/** What is wrong with a device selector; undefined: nothing. */
export function selectorProblem(text: string): Problem | { readonly kind: "too expensive" } | undefined {
  const outcome = compile(text, ENVIRONMENT);
  if (outcome.kind === "errors") {
    return outcome.stage === "program"
      ? { kind: "internal", detail: `program instantiation failed: ${outcome.text}` }
      : { kind: "invalid", detail: `compilation failed: ${outcome.text}` };
  }
  const { outputType } = outcome.program;
  if (outputType.kind !== "bool" && outputType.kind !== "any")
    return { kind: "invalid", detail: `must evaluate to bool or the unknown type, not ${declaredName(outputType)}` };
  return outcome.program.estimate(sizeOf).max > SELECTOR_COST_MAX ? { kind: "too expensive" } : undefined;
}

/** A device as its driver describes it. */
export interface DeviceFacts {
  readonly driver: string;
  readonly allowMultipleAllocations: boolean;
  readonly attributes: Readonly<Record<string, DeviceAttribute>>;
  readonly capacity: Readonly<Record<string, { readonly value: string }>>;
}

/** Names without a domain belong to the driver's. */
export function qualified(name: string, driver: string): readonly [domain: string, id: string] {
  const slash = name.indexOf("/");
  return slash < 0 ? [driver, name] : [name.slice(0, slash), name.slice(slash + 1)];
}

/** Maps of a domain that nothing is known of are empty, not missing. */
class ByDomain extends CelMap {
  readonly #domains = new Map<string, CelMap>();
  constructor(names: readonly string[], driver: string, value: (name: string) => Result) {
    super();
    const entries = new Map<string, Record<string, () => Result>>();
    for (const name of names) {
      const [domain, id] = qualified(name, driver);
      const known = entries.get(domain) ?? {};
      known[id] = () => value(name);
      entries.set(domain, known);
    }
    for (const [domain, values] of entries) this.#domains.set(domain, lazyMap(values));
  }
  override get size(): number {
    return this.#domains.size;
  }
  override find(key: CelValue): Result | undefined {
    return typeof key === "string" ? (this.#domains.get(key) ?? NOTHING) : undefined;
  }
  override keys(): readonly CelValue[] {
    return [...this.#domains.keys()];
  }
}
const NOTHING = lazyMap({});

function attributeValue({ int, bool, string, version, ints, bools, strings, versions }: DeviceAttribute): Result {
  if (int !== undefined) return BigInt(int);
  if (bool !== undefined) return bool;
  if (string !== undefined) return string;
  if (version !== undefined) return semverValue(version);
  const list = ints?.map(BigInt) ?? bools ?? strings ?? versions?.map(semverValue) ?? [];
  return new ArrayList(list as CelValue[]);
}

export type DeviceSelector = (device: DeviceFacts) => boolean | { readonly failed: string };

/** Compiles a selector. It was checked when it was stored; one that does not compile fails for every device. */
export function deviceSelector(text: string): DeviceSelector {
  const outcome = compile(text, ENVIRONMENT);
  if (outcome.kind === "errors") return () => ({ failed: outcome.text });
  return ({ driver, allowMultipleAllocations, attributes, capacity }) => {
    const device = lazyMap({
      driver: () => driver,
      allowMultipleAllocations: () => allowMultipleAllocations,
      attributes: () => new ByDomain(Object.keys(attributes), driver, (name) => attributeValue(attributes[name] ?? {})),
      capacity: () => new ByDomain(Object.keys(capacity), driver, (name) => quantityValue(capacity[name]?.value ?? "0")),
    });
    const result = evaluate(outcome.program, { device }, { limit: SELECTOR_COST_MAX });
    return result.kind === "error" ? { failed: result.message } : result.value === true;
  };
}
