import { generateKeyPairSync, type KeyObject, randomUUID, sign } from "node:crypto";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { jwtText, signedJwt } from "../../src/lib/pki/codec/index.ts";
import type { Issued } from "../../src/lib/pki/index.ts";

interface Key {
  readonly kid: string;
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
}
const newKey = (): Key => ({ kid: randomUUID(), ...generateKeyPairSync("ec", { namedCurve: "prime256v1" }) });

/** An issuer of OpenID Connect on loopback. */
export class TestIssuer {
  readonly #server: Server;
  #keys: readonly Key[] = [newKey()];
  /** It answers nothing. */
  isAway = false;
  /** Further pages, by path: their text for a bearer's token; undefined: 403. */
  readonly pages = new Map<string, (token: string) => string | undefined>();
  /** Requests for its keys. */
  reads = 0;

  private constructor(server: Server) {
    this.#server = server;
    server.on("request", (request, response) => {
      if (request.url === "/keys") this.reads++;
      if (this.isAway) return void response.destroy();
      const page = this.pages.get(request.url ?? "");
      if (page !== undefined) {
        const text = page((request.headers.authorization ?? "").replace("Bearer ", ""));
        return void response.writeHead(text === undefined ? 403 : 200).end(text);
      }
      const keys = this.#keys.map(({ kid, publicKey }) => ({ ...publicKey.export({ format: "jwk" }), kid, alg: "ES256", use: "sig" }));
      const body = request.url === "/keys" ? { keys } : { issuer: this.url, jwks_uri: `${this.url}/keys` };
      response.setHeader("content-type", "application/json").end(JSON.stringify(body));
    });
  }
  static async start({ keyPem: key, certPem: cert }: Issued): Promise<TestIssuer> {
    const server = createServer({ key, cert });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    return new TestIssuer(server);
  }
  get url(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** New keys from now on; the old ones are forgotten. */
  rotate(): void {
    this.#keys = [newKey()];
  }
  token(claims: object, lifeSeconds = 600): string {
    const { kid, privateKey } = this.#keys[0] as Key;
    const now = Math.floor(Date.now() / 1_000);
    const text = jwtText({ alg: "ES256", kid }, { iss: this.url, aud: "trimast", iat: now, exp: now + lifeSeconds, ...claims });
    return signedJwt(text, sign("sha256", Buffer.from(text), { key: privateKey, dsaEncoding: "ieee-p1363" }));
  }
  stop(): Promise<void> {
    this.#server.closeAllConnections();
    return new Promise((done) => this.#server.close(() => done()));
  }
}
