import { MemberApi } from "../../store/etcd/member/index.js";

const noFastPath = (): undefined => undefined;

/**
 * A master's store API, with the fast-path methods of release 0.1.0. They return undefined, which makes callers use `range`, `put` and
 * `leaseKeepAlive`.
 */
export class MasterApi extends MemberApi {
  readonly rangeSoon = noFastPath;
  readonly putSoon = noFastPath;
  readonly leaseKeepAliveSoon = noFastPath;
}
