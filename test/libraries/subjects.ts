import type { API_WAYS } from "./clients/node/api.ts";
import type { STORE_WAYS } from "./clients/node/store.ts";
import type { Side } from "./record.ts";

export interface Subject {
  /** A key of STORE_WAYS or API_WAYS, or the name of a directory in `clients`. */
  readonly name: string;
  readonly side: Side;
  /** The deliberate bug that the report must find in this client. */
  readonly bug?: "skips" | "loses deletions" | "deaf";
  /** `build` and `command` use a copy of the client's directory. Node.js clients have neither. */
  readonly build?: readonly (readonly string[])[];
  readonly command?: (folder: string) => readonly string[];
}
type NodeSubject = Subject & { readonly name: keyof typeof STORE_WAYS | keyof typeof API_WAYS };

export const GO = {
  build: [
    ["go", "mod", "tidy"],
    ["go", "build", "-o", "watcher", "."],
  ],
  command: (folder: string) => [`${folder}/watcher`],
};
export const PYTHON = {
  build: [
    ["python3", "-m", "venv", "venv"],
    ["venv/bin/pip", "install", "--quiet", "--requirement", "requirements.txt"],
  ],
  command: (folder: string) => [`${folder}/venv/bin/python`, `${folder}/main.py`],
};
export const JAVA = {
  build: [
    ["mvn", "--quiet", "--batch-mode", "dependency:copy-dependencies", "-DoutputDirectory=lib"],
    ["javac", "-cp", "lib/*", "Main.java"],
  ],
  command: (folder: string) => ["java", "-cp", `${folder}:${folder}/lib/*`, "Main"],
};
const RUST = { build: [["cargo", "build", "--quiet"]], command: (folder: string) => [`${folder}/target/debug/watcher`] };

const NODE_LIBRARIES: readonly NodeSubject[] = [
  { name: "grpc-js", side: "store" },
  { name: "etcd3", side: "store" },
  { name: "client-node", side: "api" },
];

const OWN_CLIENTS: readonly NodeSubject[] = [
  { name: "store-read-then-watch", side: "store" },
  { name: "store-watch-then-read", side: "store" },
  { name: "store-no-revision", side: "store", bug: "skips" },
  { name: "store-later-revision", side: "store", bug: "skips" },
  { name: "store-read-then-no-revision", side: "store", bug: "skips" },
  { name: "store-never-reconnects", side: "store", bug: "deaf" },
  { name: "api-list-then-watch", side: "api" },
  { name: "api-initial-events", side: "api" },
  { name: "api-no-version", side: "api", bug: "loses deletions" },
  { name: "api-never-reconnects", side: "api", bug: "deaf" },
];

/** These need no installation, and run in the suite. */
export const NODE_SUBJECTS: readonly Subject[] = [...NODE_LIBRARIES, ...OWN_CLIENTS];

export const LIBRARIES: readonly Subject[] = [
  ...NODE_LIBRARIES,
  { name: "etcd-go", side: "store", ...GO },
  { name: "client-go", side: "api", ...GO },
  { name: "etcd3-python", side: "store", ...PYTHON },
  { name: "kubernetes-python", side: "api", ...PYTHON },
  { name: "jetcd", side: "store", ...JAVA },
  { name: "etcd-client-rust", side: "store", ...RUST },
];

export const SUBJECTS: readonly Subject[] = [...LIBRARIES, ...OWN_CLIENTS];
