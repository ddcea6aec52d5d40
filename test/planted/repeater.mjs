// Prints each change, and writes nothing. Bug: it retries an expired watch for ever with the same version, instead of listing again.
import { isFixed, reconcileEach } from "./kit.mjs";

await reconcileEach(({ metadata, data }) => console.log(metadata.name, data.size), { relists: isFixed });
