// Mirrors keys. Bug: it takes the revision at which a watch was created for its own progress, before the missed events have come.
import { isFixed } from "./kit.mjs";
import { mirrorKeys } from "./kit-store.mjs";

await mirrorKeys({ trustsHeader: !isFixed });
