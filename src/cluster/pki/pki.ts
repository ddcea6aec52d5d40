import { accessSync, constants, existsSync, mkdirSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { assertDefined } from "../../lib/base/index.ts";
import {
  type Issued,
  issue,
  keyPemOf,
  type Lifetime,
  makeCa,
  newKeyPair,
  publicKeyHash,
  type ReadRequest,
  readRequest,
  signRequest,
} from "../../lib/pki/index.ts";
import { ANY, lockFile, pkiDirectory } from "../directory/index.ts";
import { DIRECTORY_MODE } from "../limits/index.ts";
import { type FrontProxy, makeFrontProxy, readFrontProxy, temporaryFrontProxy } from "./front-proxy.ts";
import { contextName, kubeconfigPath, kubeconfigText, writeKubeconfig } from "./kubeconfig.ts";
import { AUTHORITY, keptAuthority, keptKey, keptLeaf } from "./pki-files.ts";

/** Names that the apiserver's certificate is for, as in every Kubernetes cluster, and the first address of the service range. */
const SERVER_NAMES = ["localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local"];
const SERVER_IPS = ["127.0.0.1", "::1", "10.96.0.1"];

export interface Pki {
  /** This is a bundle, in which the first CA signs. */
  readonly ca: string;
  /** The authority's own; undefined where another machine keeps it. */
  readonly caKey: string | undefined;
  readonly serverCert: string;
  readonly serverKey: string;
  /** This has one key or more. The first signs ServiceAccount tokens, and all of them verify tokens. */
  readonly serviceAccountKey: string;
  /** The apiserver's client certificate for requests to nodes. */
  readonly kubeletClient: { readonly cert: string; readonly key: string };
  readonly frontProxy: FrontProxy;
}

export interface PkiWants {
  /** The API's address, for the kubeconfig. */
  readonly server: string;
  /** Names and addresses of the API, besides those that every cluster's has. */
  readonly ips: readonly string[];
  /** Names and addresses that the API's certificate must no longer have. */
  readonly withdrawn?: readonly string[];
  /** The cluster's name, for the kubeconfig's context. */
  readonly name?: string;
}

/** The cluster's own authority and what it vouches for: made at the first start, kept, renewed before it ends. */
export function ensurePki(dataDir: string, more: PkiWants): Pki {
  const directory = pkiDirectory(dataDir);
  mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
  return withPkiLock(directory, () => makePki(dataDir, directory, more));
}

/** Two masters that start in one directory must not make two authorities. */
export function withPkiLock<T>(directory: string, work: () => T): T {
  const unlock = lockFile(join(directory, "making"));
  try {
    return work();
  } finally {
    unlock();
  }
}

const KUBELET_CLIENT = "apiserver-kubelet-client";
function newServer(ca: Issued, hosts: readonly string[], lifetime: Lifetime = {}): Issued {
  const all = [...new Set([...SERVER_NAMES, ...SERVER_IPS, ...hosts])];
  const [dnsNames, ips] = [all.filter((h) => isIP(h) === 0), all.filter((h) => isIP(h) !== 0)];
  return issue(ca, { commonName: "kube-apiserver", dnsNames, ips, usages: ["server"], ...lifetime });
}
const newAdmin = (ca: Issued, lifetime: Lifetime = {}, user = "kubernetes-admin", groups: readonly string[] = ["system:masters"]): Issued =>
  issue(ca, { commonName: user, organizations: groups, usages: ["client"], ...lifetime });
const newKubeletClient = (ca: Issued, lifetime: Lifetime = {}): Issued =>
  issue(ca, { commonName: "kube-apiserver-kubelet-client", organizations: ["system:masters"], usages: ["client"], ...lifetime });
const pair = ({ certPem, keyPem }: Issued) => ({ cert: certPem, key: keyPem });
const newKey = (): string => keyPemOf(newKeyPair());

/** Signs what people ask the cluster to vouch for; undefined where its key is not kept. The API has requests and certificates in PEM in
 *  base64. */
export function signerOf(keys: Pick<Pki, "ca" | "caKey">) {
  if (keys.caKey === undefined) return undefined;
  const read = (request: string): ReadRequest | undefined => readRequest(Buffer.from(request, "base64").toString("latin1"));
  return {
    read: (request: string) => {
      const parsed = read(request);
      return parsed && { ...parsed.asked, keyHash: publicKeyHash(parsed.key) };
    },
    sign: (request: string, terms: { readonly usages: readonly string[]; readonly fromMs: number; readonly toMs: number }): string => {
      const { usages, fromMs, toMs } = terms;
      // The CA is read for each request, because it may have been renewed or rotated.
      const ca = { certPem: keys.ca, keyPem: assertDefined(keys.caKey, "the CA's key") };
      const pem = signRequest(ca, assertDefined(read(request), "a request that was read before"), {
        usages,
        from: new Date(fromMs),
        to: new Date(toMs),
      });
      return Buffer.from(pem).toString("base64");
    },
  };
}

/** An authority that no file remembers, for clusters that live in one process. Most of them open no socket: what those need is made then. `lifetime`: for
 *  clusters whose clock is not the machine's. */
export function temporaryPki(lifetime: Lifetime = {}): TemporaryPki {
  const ca = makeCa({ ...AUTHORITY, ...lifetime });
  const node = { commonName: "localhost", dnsNames: ["localhost"], ips: ["127.0.0.1"], usages: ["server"] } as const;
  return {
    ca: ca.certPem,
    caKey: ca.keyPem,
    serviceAccountKey: newKey(),
    server: lazyPair(() => newServer(ca, [], lifetime)),
    kubeletClient: lazyPair(() => newKubeletClient(ca, lifetime)),
    frontProxy: temporaryFrontProxy(lifetime),
    node: lazyPair(() => issue(ca, { ...node, ...lifetime })),
    kubeconfig: (server, user, groups) =>
      kubeconfigText({ server, ca: ca.certPem, admin: newAdmin(ca, lifetime, user, groups), name: ANY }),
  };
}
export interface TemporaryPki extends Pick<Pki, "ca" | "caKey" | "serviceAccountKey" | "kubeletClient" | "frontProxy"> {
  readonly server: Pki["kubeletClient"];
  readonly node: Pki["kubeletClient"];
  /** Without `user`, this returns the administrator's kubeconfig. */
  kubeconfig(server: string, user?: string, groups?: readonly string[]): string;
}
function lazyPair(make: () => Issued): Pki["kubeletClient"] {
  let made: Issued | undefined;
  const get = (): Issued => {
    made ??= make();
    return made;
  };
  return {
    get cert() {
      return get().certPem;
    },
    get key() {
      return get().keyPem;
    },
  };
}

function makePki(dataDir: string, directory: string, more: PkiWants): Pki {
  const ca = keptAuthority(directory, { file: "ca", ...AUTHORITY, kubeconfig: kubeconfigPath(dataDir) });
  const server = keptLeaf(directory, { file: "apiserver", hosts: more.ips, withdrawn: more.withdrawn ?? [] }, ca, (by, lifetime) =>
    newServer(by, more.ips, lifetime),
  );
  const admin = keptLeaf(directory, { file: "admin" }, ca, newAdmin);
  const kubeletClient = keptLeaf(directory, { file: KUBELET_CLIENT }, ca, newKubeletClient);
  const serviceAccountKey = keptKey(directory, "sa.key", newKey);
  const name = contextName(dataDir, more.name);
  writeKubeconfig(kubeconfigPath(dataDir), { server: more.server, ca: ca.certPem, admin, name });
  return {
    ca: ca.certPem,
    caKey: ca.keyPem,
    serverCert: server.certPem,
    serverKey: server.keyPem,
    serviceAccountKey,
    kubeletClient: pair(kubeletClient),
    frontProxy: makeFrontProxy(directory),
  };
}

export function readPki(dataDir: string): Pki {
  const read = (name: string): string => readFileSync(join(pkiDirectory(dataDir), name), "utf8");
  return {
    ca: read("ca.crt"),
    caKey: existsSync(join(pkiDirectory(dataDir), "ca.key")) ? read("ca.key") : undefined,
    serverCert: read("apiserver.crt"),
    serverKey: read("apiserver.key"),
    serviceAccountKey: read("sa.key"),
    kubeletClient: { cert: read(`${KUBELET_CLIENT}.crt`), key: read(`${KUBELET_CLIENT}.key`) },
    frontProxy: keptFrontProxy(pkiDirectory(dataDir)),
  };
}
/** A directory of release 0.1.0 has none yet; one that cannot be written to will never have one. */
function keptFrontProxy(directory: string): FrontProxy {
  const existing = readFrontProxy(directory);
  if (existing !== undefined) return existing;
  try {
    accessSync(directory, constants.W_OK);
    return withPkiLock(directory, () => makeFrontProxy(directory));
  } catch {
    return temporaryFrontProxy();
  }
}
