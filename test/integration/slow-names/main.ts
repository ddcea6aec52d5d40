// Plays one scenario of slow-names.test.ts, in that test's namespaces and working directory.
import { lookups } from "./lookups.ts";
import { members } from "./members.ts";
import { NameServer } from "./name-server.ts";
import { webhooks } from "./webhooks.ts";

const SCENARIOS = { lookups, members, webhooks };

if (process.pid !== 1) throw new Error("this program replaces files in /etc, so it needs its own namespaces");
await SCENARIOS[process.argv[2] as keyof typeof SCENARIOS](await NameServer.start());
// The exit of PID 1 ends all processes that the scenario has left.
process.exit(0);
