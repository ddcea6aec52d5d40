// Mirrors the keys below in/ to out/, through the store's JSON gateway. Bug: when its watch ends, it watches again from the present.
import { isFixed } from "./kit.mjs";
import { mirrorKeys } from "./kit-store.mjs";

await mirrorKeys({ resumes: isFixed });
