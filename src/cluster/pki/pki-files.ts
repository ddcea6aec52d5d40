import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { type Issued, type Lifetime, lastingLifetime, makeCa, readBundle, renewCa, writeBundle } from "../../lib/pki/index.ts";
import { replaceFile } from "../directory/index.ts";
import { RENEW_BEFORE_MS } from "../limits/index.ts";

/** A key that cannot be read and cannot be made again: what it signed would be refused. */
export class KeyDamaged extends Error {
  override readonly name = "KeyDamaged";
  readonly fix: string;
  constructor(message: string, fix: string) {
    super(message);
    this.fix = fix;
  }
}

export const AUTHORITY = { commonName: "kubernetes" } as const;

/** Which authority, by the name of its files. `kubeconfig`: a file that holds a copy of its certificate. */
export interface AuthorityPlace {
  readonly file: string;
  readonly commonName: string;
  readonly kubeconfig?: string;
}

/** `keyPem` is undefined where another machine keeps it. */
export interface Authority {
  /** Its files' name. */
  readonly file: string;
  readonly certPem: string;
  readonly keyPem: string | undefined;
}

/** Returns whether the certificate is valid now, and for at least `marginMs` more. */
export function isValidForAtLeast(certificate: X509Certificate, marginMs: number): boolean {
  const now = Date.now();
  return Date.parse(certificate.validFrom) <= now && Date.parse(certificate.validTo) - now > marginMs;
}

/** The cluster's authority. Its key is what counts: a certificate that is damaged, over or not valid yet is made again from it, and all that
 *  the key has signed stays good. */
export function keptAuthority(directory: string, { file, commonName, kubeconfig }: AuthorityPlace): Authority {
  const [certFile, keyFile] = [join(directory, `${file}.crt`), join(directory, `${file}.key`)];
  const [certPem, keyPem] = [readText(certFile), readText(keyFile)];
  if (certPem === undefined && keyPem === undefined) return { file, ...save(directory, file, makeCa({ commonName })) };
  const key = keyPem === undefined ? undefined : readKey(keyPem);
  if (keyPem !== undefined && key === undefined)
    throw new KeyDamaged(
      `${keyFile} is damaged: the cluster's certificates are signed with it`,
      `${FROM_BACKUP}; or move it away: the cluster goes on with the certificates that it has, and signs no new ones`,
    );
  const known = certificateOf(certFile, certPem, kubeconfig);
  if (keyPem === undefined || key === undefined) return { file, ...withoutKey(certFile, known) };
  const bundle = readBundle(known?.pem ?? "");
  const own = bundle.find((one) => one.checkPrivateKey(key));
  if (known !== undefined && own === undefined)
    throw new KeyDamaged(`${keyFile} does not belong to ${certFile}: one of them is another cluster's`, `${FROM_BACKUP}, both of them`);
  const isGood = own !== undefined && isValidForAtLeast(own, RENEW_BEFORE_MS);
  if (known !== undefined && isGood && own === bundle[0]) return { file, certPem: known.pem, keyPem };
  // The signing CA comes first, also after a crash in a rotation. The others stay trusted.
  const first = isGood ? own.toString() : renewCa(keyPem, { commonName, old: own }).certPem;
  const arranged = first + writeBundle(bundle.filter((one) => one !== own));
  replaceFile(certFile, arranged);
  return { file, certPem: arranged, keyPem };
}
const FROM_BACKUP = "put it back from a backup (snapshot save writes it to FILE.cluster)";

interface ReadCertificate {
  readonly pem: string;
  readonly cert: X509Certificate;
}

/** As the file has it, which may hold more than one; else the copy that each kubeconfig has. */
function certificateOf(file: string, text: string | undefined, kubeconfig: string | undefined): ReadCertificate | undefined {
  const own = readCertificate(text);
  if (own !== undefined && text !== undefined) return { pem: text, cert: own };
  const copy = /certificate-authority-data: (\S+)/.exec((kubeconfig && readText(kubeconfig)) ?? "")?.[1];
  const pem = copy === undefined ? undefined : Buffer.from(copy, "base64").toString("utf8");
  const cert = readCertificate(pem);
  if (pem === undefined || cert === undefined) return undefined;
  replaceFile(file, pem);
  return { pem, cert };
}

function withoutKey(file: string, known: ReadCertificate | undefined): Omit<Authority, "file"> {
  if (known === undefined) throw new KeyDamaged(`${file} is damaged`, "copy it from the machine that keeps its key, or from a backup");
  if (!isValidForAtLeast(known.cert, 0))
    throw new KeyDamaged(
      `${file} is not valid now, and its key is not here to make another`,
      "check this machine's clock; if it is right, renew it where the key is kept, and copy it",
    );
  return { certPem: known.pem, keyPem: undefined };
}

export interface LeafPlace {
  readonly file: string;
  /** Names and addresses that it must be good for. */
  readonly hosts?: readonly string[];
  readonly withdrawn?: readonly string[];
}

/** What the authority vouches for: made again when it is damaged, over, not valid yet, another authority's, or lacks a name. */
export function keptLeaf(
  directory: string,
  { file: name, hosts = [], withdrawn = [] }: LeafPlace,
  ca: Authority,
  make: (ca: Issued, lifetime: Lifetime) => Issued,
): Issued {
  const [certPem, keyPem] = [readText(join(directory, `${name}.crt`)), readText(join(directory, `${name}.key`))];
  const cert = readCertificate(certPem);
  const key = keyPem === undefined ? undefined : readKey(keyPem);
  const isWhole = cert !== undefined && key !== undefined && cert.checkPrivateKey(key);
  if (certPem !== undefined && keyPem !== undefined && isWhole) {
    const by = new X509Certificate(ca.certPem);
    const hasNames = hosts.every((host) => isValidForHost(cert, host)) && !withdrawn.some((host) => isValidForHost(cert, host));
    const isGood = isValidForAtLeast(cert, RENEW_BEFORE_MS) && cert.checkIssued(by) && cert.verify(by.publicKey) && hasNames;
    if (isGood || (ca.keyPem === undefined && isValidForAtLeast(cert, 0))) return { certPem, keyPem };
  }
  if (ca.keyPem === undefined)
    throw new KeyDamaged(
      `${join(directory, `${name}.crt`)} must be made, and ${ca.file}.key is not here to sign it`,
      "make it where the key is kept: trimast certs --config FILE --out DIR",
    );
  const signer = { certPem: ca.certPem, keyPem: ca.keyPem };
  return save(directory, name, make(signer, lastingLifetime(signer, cert)));
}

export const isValidForHost = (cert: X509Certificate, host: string): boolean =>
  (isIP(host) === 0 ? cert.checkHost(host, { subject: "never" }) : cert.checkIP(host)) !== undefined;

/** A key without a certificate. Only one that is missing is made: what a damaged one has signed would be refused from then on. */
export function keptKey(directory: string, name: string, make: () => string): string {
  const file = join(directory, name);
  const text = readText(file);
  if (text !== undefined && readKey(text) !== undefined) return text;
  if (text !== undefined)
    throw new KeyDamaged(
      `${file} is damaged: tokens of service accounts are signed with it`,
      "put it back from a backup (snapshot save writes it to FILE.cluster); or move it away: a new one is made, and tokens that secrets hold must be made again",
    );
  const pem = make();
  replaceFile(file, pem);
  return pem;
}

function save(directory: string, name: string, made: Issued): Issued {
  replaceFile(join(directory, `${name}.key`), made.keyPem);
  replaceFile(join(directory, `${name}.crt`), made.certPem);
  return made;
}

export function readText(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
function readKey(pem: string): KeyObject | undefined {
  try {
    return createPrivateKey(pem);
  } catch {
    return undefined;
  }
}
export function readCertificate(pem: string | undefined): X509Certificate | undefined {
  try {
    return pem === undefined ? undefined : new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
