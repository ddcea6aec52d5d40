import type { RequestInfo } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import type { Ticket } from "./queue-set.ts";

/** A request with what the debug pages tell of it. */
export interface Asked extends Ticket {
  readonly schema: string;
  readonly distinguisher: string;
  readonly info: RequestInfo;
  readonly user: User;
  readonly arrivedMs: number;
}
