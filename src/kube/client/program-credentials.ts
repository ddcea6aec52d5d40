import { ProgramError, runProgram } from "../../lib/host/programs/index.ts";
import { encodeJson, isObject, type Json, type JsonObject, parseJson } from "../meta/index.ts";
import { CREDENTIALS_MS_MAX } from "./limits.ts";

/** What a program says about its user: a token, a certificate with its key, or both. */
export interface ProgramCredentials {
  readonly token?: string;
  readonly cert?: string;
  readonly key?: string;
}
/** Credentials that may change; the same object is returned until they do. */
export interface CredentialSource {
  /** Rejects if there are none. */
  current(): Promise<ProgramCredentials>;
  /** The server did not accept these: the next request asks for others. */
  refused(credentials: ProgramCredentials): void;
}

/** `exec` of a kubeconfig's user. */
export interface CredentialProgram {
  readonly apiVersion: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly installHint: string | undefined;
  /** The cluster, if the program wants to know it. */
  readonly cluster: JsonObject | undefined;
}

interface Held {
  readonly credentials: ProgramCredentials;
  readonly untilMs: number;
}

/** Runs a credential program of client-go (client.authentication.k8s.io) when credentials are needed, and keeps them until they expire. */
export class ProgramCredentialSource implements CredentialSource {
  readonly #program: CredentialProgram;
  #held: Held | undefined;
  #running: Promise<Held> | undefined;
  constructor(program: CredentialProgram) {
    this.#program = program;
  }

  async current(): Promise<ProgramCredentials> {
    if (this.#held !== undefined && Date.now() < this.#held.untilMs) return this.#held.credentials;
    // One run serves all requests that wait for it.
    this.#running ??= ask(this.#program).finally(() => {
      this.#running = undefined;
    });
    this.#held = await this.#running;
    return this.#held.credentials;
  }
  refused(credentials: ProgramCredentials): void {
    if (this.#held?.credentials === credentials) this.#held = undefined;
  }
}

async function ask({ apiVersion, command, args, env, installHint, cluster }: CredentialProgram): Promise<Held> {
  const info = { kind: "ExecCredential", apiVersion, spec: { interactive: false, ...(cluster === undefined ? {} : { cluster }) } };
  const options = { env: { ...process.env, ...env, KUBERNETES_EXEC_INFO: encodeJson(info) }, timeoutMs: CREDENTIALS_MS_MAX };
  const said = await runProgram(command, args, options).catch((error: unknown) => {
    const isMissing = error instanceof ProgramError && error.result === undefined && installHint !== undefined;
    throw new Error(`getting credentials: exec: ${(error as Error).message}${isMissing ? `\n${installHint}` : ""}`, { cause: error });
  });
  return heldIn(said.stdout, apiVersion, command);
}

function heldIn(text: string, apiVersion: string, command: string): Held {
  const fail = (why: string): never => {
    throw new Error(`getting credentials: exec: ${command} ${why}`);
  };
  const answer = parsed(text) ?? fail("did not write JSON");
  if (answer["apiVersion"] !== apiVersion) fail(`answers in ${String(answer["apiVersion"])}, the kubeconfig says ${apiVersion}`);
  const status = isObject(answer["status"]) ? answer["status"] : fail("did not return a status field");
  const textIn = (key: string): string | undefined => {
    const value = status[key];
    return typeof value === "string" && value !== "" ? value : undefined;
  };
  const [token, cert, key, until] = ["token", "clientCertificateData", "clientKeyData", "expirationTimestamp"].map(textIn);
  if ((cert === undefined) !== (key === undefined)) fail("returned only certificate or key, not both");
  if (token === undefined && cert === undefined) fail("didn't return a token or cert/key pair");
  const untilMs = until === undefined ? Number.POSITIVE_INFINITY : Date.parse(until);
  if (Number.isNaN(untilMs)) fail(`returned ${until} as expirationTimestamp`);
  return {
    credentials: {
      ...(token === undefined ? {} : { token }),
      ...(cert === undefined || key === undefined ? {} : { cert, key }),
    },
    untilMs,
  };
}
function parsed(text: string): JsonObject | undefined {
  try {
    const value = parseJson(text) as Json;
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
