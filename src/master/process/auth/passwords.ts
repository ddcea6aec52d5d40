import { createHmac, randomBytes, scrypt, timingSafeEqual } from "node:crypto";
import { type Bytes, utf8, utf8Text } from "../../../lib/base/index.ts";
import { EtcdError } from "../../../store/etcd/api/index.ts";
import type { AuthParts } from "../../../store/etcd/member/index.ts";
import { BcryptThread } from "./bcrypt.ts";

/** Matches version, cost, salt and hash. etcd stores the same format, so users survive a migration in either direction. */
const BCRYPT = /^\$2[abxy]\$(\d\d)\$([./A-Za-z0-9]{22})([./A-Za-z0-9]{31})$/;
/** Release 0.1.0 stored `$scrypt$ln=14,r=8,p=1$SALT$HASH`. */
const SCRYPT = /^\$scrypt\$ln=(\d{1,2}),r=(\d{1,2}),p=(\d{1,7})\$([A-Za-z0-9+/]+)\$([A-Za-z0-9+/]+)$/;
const SALT_BYTES = 16;
/** bcrypt's bounds, which --bcrypt-cost has. Outside of them the default counts, as with etcd. */
export const COST = { min: 4, max: 31, normal: 10 } as const;
/** Passwords that were right are known again by a keyed hash, so that clients that log in often cost one bcrypt. */
const PROVEN_MAX = 1_000;
/** Maximum number of passwords that are queued or being hashed. Further requests get "too many requests". */
const WAITING_MAX = 256;

interface Cost {
  readonly logN: number;
  readonly r: number;
  readonly p: number;
}

const isCost = (cost: number): boolean => Number.isInteger(cost) && cost >= COST.min && cost <= COST.max;

/** Hashes one password at a time, so that a flood of logins takes at most one core. */
export function createPasswords(cost: number): AuthParts["passwords"] {
  const valid = isCost(cost) ? cost : COST.normal;
  const work = new BoundedQueue();
  const bcrypt = new BcryptThread();
  const proven = new Map<string, Buffer>();
  const secret = randomBytes(SALT_BYTES);
  return {
    hash: async (password) => {
      const salt = randomBytes(SALT_BYTES);
      return utf8(await work.run(() => bcrypt.hash({ password, cost: valid, salt })));
    },
    matches: async (password, stored) => {
      const text = utf8Text(stored);
      const mark = createHmac("sha256", secret).update(password).digest();
      const known = proven.get(text);
      if (known && timingSafeEqual(known, mark)) return true;
      const isRight = await work.run(() => compare(bcrypt, password, text));
      if (!isRight) return false;
      if (proven.size >= PROVEN_MAX) proven.clear();
      proven.set(text, mark);
      return true;
    },
  };
}

async function compare(bcrypt: BcryptThread, password: string, stored: string): Promise<boolean> {
  const [, cost, salt, hash] = BCRYPT.exec(stored) ?? [];
  if (salt === undefined || hash === undefined) return compareScrypt(password, stored);
  if (!isCost(Number(cost))) return false;
  const actual = await bcrypt.hash({ password, cost: Number(cost), salt });
  return timingSafeEqual(utf8(actual.slice(-hash.length)), utf8(hash));
}

async function compareScrypt(password: string, stored: string): Promise<boolean> {
  const match = SCRYPT.exec(stored);
  if (match === null) return false;
  const [, logN = "", r = "", p = "", salt = "", hash = ""] = match;
  const expected = Buffer.from(hash, "base64");
  const at = { logN: Number(logN), r: Number(r), p: Number(p) };
  return timingSafeEqual(await derive(password, Buffer.from(salt, "base64"), at, expected.length), expected);
}

function derive(password: string, salt: Bytes, { logN, r, p }: Cost, bytes: number): Promise<Buffer> {
  const N = 2 ** logN;
  return new Promise((resolve, reject) => {
    scrypt(password, salt, bytes, { N, r, p, maxmem: 256 * (N + p) * r }, (error, key) => (error ? reject(error) : resolve(key)));
  });
}

class BoundedQueue {
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#waiting >= WAITING_MAX) return Promise.reject(new EtcdError("tooManyRequests"));
    this.#waiting++;
    const done = this.#last.then(work).finally(() => this.#waiting--);
    this.#last = done.catch(() => {});
    return done;
  }
}
