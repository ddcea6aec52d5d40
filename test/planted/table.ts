// Lists the sample programs that have a planted bug, each with the scenario in which `trimast try` must find it.
import { resolve } from "node:path";
import type { FAMILIES } from "../../src/faults/search/index.ts";
import { clientProgram, NEWEST_CLIENT } from "../kit/clients.ts";

export interface Planted {
  /** The family of plans that must find its bug. */
  readonly family: (typeof FAMILIES)[number];
  readonly setup: readonly string[];
  readonly steps: readonly string[];
  /** Extra flags for `trimast try`. They must not hint at the bug by naming a fault or setting a time. */
  readonly flags: readonly string[];
}

// The steps run thousands of times. With --raw, kubectl skips discovery, which is most of its work.
const KUBECTL = `'${clientProgram("kubectl", NEWEST_CLIENT) ?? "kubectl"}'`;
const send = (object: object, args: string): string => `echo '${JSON.stringify(object)}' | ${KUBECTL} ${args} -f -`;

const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const configMap = (size: number) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "db", labels: { app: "x" } },
  data: { size: `${size}` },
});
const make = (size: number): string => send(configMap(size), `create --raw ${CONFIG_MAPS}`);
const resize = (size: number): string => send(configMap(size), `replace --validate=false --raw ${CONFIG_MAPS}/db`);

const DATABASES = "/apis/example.com/v1/namespaces/default/databases";
const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
const DEFINITION = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "databases.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Database", plural: "databases" },
    versions: [{ name: "v1", served: true, storage: true, schema, subresources: { status: {} } }],
  },
};
const database = (name: string) => ({ apiVersion: "example.com/v1", kind: "Database", metadata: { name }, spec: { size: "1" } });
const DEFINE = send(DEFINITION, "create --validate=false");
const CREATE = send(database("db"), `create --raw ${DATABASES}`);
const APPLY_THREE = send({ apiVersion: "v1", kind: "List", items: ["a", "b", "c"].map(database) }, "apply --validate=false");
const GROW = `${KUBECTL} patch database db --type merge -p '{"spec":{"size":"2"}}'`;
const CERTIFY =
  "test -e tls.crt || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=webhook -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt";
const MACHINES = '"$TRIMAST_TRY_DIR/machines"';

const NO_PODS = ["--no-controllers", "--nodes", "0"];
const client = (family: Planted["family"], ...steps: readonly string[]): Planted => ({ family, setup: [], steps, flags: NO_PODS });
const operator = (family: Planted["family"], ...steps: readonly string[]): Planted => ({ ...client(family, ...steps), setup: [DEFINE] });

export const PLANTED = {
  resizer: client("life", make(10), resize(15)),
  issuer: client("writes", make(1)),
  copier: client("writes", make(1)),
  janitor: client("watches", make(1), resize(2), `${KUBECTL} delete --raw ${CONFIG_MAPS}/db`),
  logger: client("watches", make(1), resize(2)),
  retirer: client("reads", make(1), resize(0), resize(1)),
  leader: client("leases", make(1)),
  mirror: client("watches", "etcdctl put in/a 1"),
  sweeper: operator("life", CREATE, GROW, `${KUBECTL} delete --raw ${DATABASES}/db`),
  buyer: {
    ...operator("life", CREATE),
    flags: [...NO_PODS, "--before-each", `mkdir ${MACHINES}`, "--check", `test $(ls ${MACHINES} | wc -l) -eq 1`],
  },
  finisher: operator("life", CREATE, GROW),
  pairer: { ...operator("life", APPLY_THREE), setup: [DEFINE, CERTIFY] },
  reporter: operator("writes", CREATE, GROW),
  overwriter: operator("rival", CREATE),
  quitter: operator("outages", CREATE, GROW),
  repeater: client("watches", make(1), resize(2)),
  rotator: operator("reads", CREATE, GROW),
  catcher: client("recovery", "etcdctl put in/a 1", "etcdctl put in/b 2"),
  herald: { ...operator("children", CREATE), flags: ["--nodes", "1"] },
  drifter: operator("children", CREATE),
} satisfies Record<string, Planted>;

export type PlantedName = keyof typeof PLANTED;
export const isPlantedName = (text: string): text is PlantedName => Object.hasOwn(PLANTED, text);

/** The end of a command line of `trimast try`. */
export const plantedCommand = (name: PlantedName, ...args: readonly string[]): readonly string[] => [
  "--",
  process.execPath,
  resolve(`test/planted/${name}.mjs`),
  ...args,
];
