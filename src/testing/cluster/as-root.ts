import type { CallContext, EtcdApi } from "../../store/etcd/api/index.js";

/** Makes every store call run as root by replacing its context, which is always the first argument. `auth` is not wrapped. */
export const asRoot = (etcd: EtcdApi): EtcdApi =>
  new Proxy(etcd, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== "function") return member;
      return (context: CallContext, ...rest: readonly unknown[]) => Reflect.apply(member, target, [{ ...context, user: "root" }, ...rest]);
    },
  });
