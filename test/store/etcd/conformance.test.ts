// Tier change: it is too slow for the quick tier.
import { etcdConformance } from "../../conformance/etcd/suite.js";
import { ModelApi } from "../../conformance/model-api.js";
import { openAlone } from "../../kit/alone.js";
import { openBehindThread } from "../../kit/behind-thread.js";

etcdConformance("the naive model", async () => ({ api: ModelApi.open(), version: "3.8.0", close: async () => {} }), []);
etcdConformance("a member in this process", () => openAlone());
etcdConformance("a member in another thread", () => openBehindThread());
