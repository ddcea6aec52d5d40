// Tier change: it is too slow for the quick tier.
import { etcdConformance } from "../../conformance/etcd/suite.ts";
import { ModelApi } from "../../conformance/model-api.ts";
import { openAlone } from "../../kit/alone.ts";
import { openBehindThread } from "../../kit/behind-thread.ts";

etcdConformance("the naive model", async () => ({ api: ModelApi.open(), version: "3.8.0", close: async () => {} }), []);
etcdConformance("a member in this process", () => openAlone());
etcdConformance("a member in another thread", () => openBehindThread());
