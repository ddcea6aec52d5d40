import { createHash, createHmac, hkdfSync, randomBytes, timingSafeEqual } from "node:crypto";
import { utf8 } from "../../../lib/base/index.ts";
import { jwtText, readJwt, signedJwt } from "../../../lib/pki/codec/index.ts";
import { createJwtSigner, type JwtSigner } from "../../../lib/pki/index.ts";
import { LINK_MS, SESSION_MS } from "./limits.ts";

/** The identity of the page: a user that the API knows, or that of a bearer token of the API. */
export type Holder =
  { readonly kind: "user"; readonly name: string; readonly groups: readonly string[] } | { readonly kind: "token"; readonly token: string };

export interface OpenLink {
  /** It opens the page once. */
  readonly mark: string;
  /** Milliseconds since 1970. */
  readonly untilMs: number;
}
export interface OpenSession {
  readonly holder: Holder;
  /** This identifies the session, and is no credential. */
  readonly id: string;
  readonly untilMs: number;
}
interface Session {
  readonly holder: Holder;
  readonly untilMs: number;
  /** Hash of the secret that the page itself keeps. */
  readonly page: string;
}

/** Bytes of a link: seconds until it is over, chance, and the code that proves it. Short, because terminals break long lines. */
const LINK = { until: 4, mark: 8, code: 16 } as const;
const LINK_BYTES = LINK.until + LINK.mark + LINK.code;

/**
 * Links and sessions of the dashboard: sealed with a key that all masters derive from the one for service accounts, so that any of them
 * accepts what another one gave out, and the API does not take them for tokens.
 */
export class Seal {
  readonly #secret: Uint8Array;
  readonly #signer: JwtSigner;

  constructor(serviceAccountKey: string) {
    this.#secret = new Uint8Array(hkdfSync("sha256", serviceAccountKey, "", "trimast dashboard", 32));
    this.#signer = createJwtSigner("HS256", { publicKey: undefined, privateKey: this.#secret });
  }

  link(nowMs: number): string {
    const body = Buffer.concat([Buffer.alloc(LINK.until), randomBytes(LINK.mark)]);
    body.writeUInt32BE(Math.floor((nowMs + LINK_MS) / 1_000));
    return Buffer.concat([body, this.#codeOf(body)]).toString("base64url");
  }
  openLink(text: string, nowMs: number): OpenLink | undefined {
    const bytes = Buffer.from(text, "base64url");
    if (bytes.length !== LINK_BYTES) return undefined;
    const body = bytes.subarray(0, -LINK.code);
    const untilMs = body.readUInt32BE() * 1_000;
    if (!timingSafeEqual(bytes.subarray(-LINK.code), this.#codeOf(body)) || untilMs <= nowMs) return undefined;
    return { untilMs, mark: body.subarray(LINK.until).toString("hex") };
  }
  #codeOf(body: Uint8Array): Buffer {
    return createHmac("sha256", this.#secret).update("link").update(body).digest().subarray(0, LINK.code);
  }

  /** `page`: goes to the page alone, which shows it with each request. The cookie alone would be sent to every port of this host name. */
  session(holder: Holder, nowMs: number): { readonly cookie: string; readonly page: string } {
    const page = randomBytes(16).toString("hex");
    const content: Session = { holder, untilMs: nowMs + SESSION_MS, page: hashOf(page) };
    const text = jwtText({ alg: "HS256" }, content);
    return { page, cookie: signedJwt(text, this.#signer.sign?.(utf8(text)) as Uint8Array) };
  }
  openSession(cookie: string, page: string, nowMs: number): OpenSession | undefined {
    const jwt = readJwt(cookie, { spelling: "canonical" });
    if (jwt === undefined || !this.#signer.verify(utf8(jwt.signed), jwt.signature)) return undefined;
    const session = jwt.claims() as Session | undefined;
    return session !== undefined && session.untilMs > nowMs && session.page === hashOf(page)
      ? { holder: session.holder, id: session.page, untilMs: session.untilMs }
      : undefined;
  }
}
const hashOf = (secret: string): string => createHash("sha256").update(secret).digest("hex");
