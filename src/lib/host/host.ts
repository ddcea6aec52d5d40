import type { Random } from "../base/index.ts";
import type { Clock } from "./clock.ts";
import type { Disk } from "./disk.ts";
import type { Log } from "./log.ts";
import type { Net } from "./net.ts";

/** All access to the outside of the process. Passed through constructors, never imported as a singleton. */
export interface Host {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly net: Net;
  readonly log: Log;
}
