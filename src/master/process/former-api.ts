import { MemberApi } from "../../store/etcd/member/index.js";

const noFastPath = (): undefined => undefined;

/** The store of a master, with the methods that 0.1.0 had beside `range`, `put` and `leaseKeepAlive`. As then, undefined means: call those. */
export class MasterApi extends MemberApi {
  readonly rangeSoon = noFastPath;
  readonly putSoon = noFastPath;
  readonly leaseKeepAliveSoon = noFastPath;
}
