// Keeps a Secret for each Database. Bug: its watch gives up after five failed attempts in a row, and the process lives on without it.
import { isFixed, sleep, untilDone } from "./kit.mjs";
import { applySecret, operate } from "./kit-operator.mjs";

const ATTEMPTS_MAX = 5;

function fewTimes(watch) {
  let attempts = 0;
  return untilDone(async () => {
    if (++attempts <= ATTEMPTS_MAX) return watch();
    console.error("the watch has stopped");
    for (;;) await sleep(60_000);
  });
}

await operate((database) => applySecret(database, "", database.spec.size), isFixed ? {} : { retry: fewTimes });
