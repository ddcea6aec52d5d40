// The body of the worker thread that `bcrypt.ts` starts. scripts/build.ts bundles it into a file of its own.
import { parentPort } from "node:worker_threads";
import { encodeBase64, hashSync } from "bcryptjs";
import type { BcryptJob } from "./bcrypt.ts";

parentPort?.on("message", ({ password, cost, salt }: BcryptJob) => {
  const encodedSalt = typeof salt === "string" ? salt : encodeBase64(salt, salt.length);
  // Version 2a, which etcd writes. The later versions only mark fixes of C implementations and give the same hashes here.
  parentPort?.postMessage(hashSync(password, `$2a$${String(cost).padStart(2, "0")}$${encodedSalt}`));
});
