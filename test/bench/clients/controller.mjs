// This is controller-go with trimast/client. It prints the milliseconds until it has reconciled the given number of ConfigMaps.
import { httpsTransport, RESOURCES, RestClient, startController } from "trimast/client";

const [server, namespace, wanted] = process.argv.slice(2);
const began = performance.now();
const transport = httpsTransport({ server, token: () => process.env.TOKEN, insecureSkipTlsVerify: true });
let count = 0;
startController({
  name: "bench",
  client: new RestClient({ transport, userAgent: "bench" }),
  resource: RESOURCES.configMaps,
  namespace,
  election: false,
  reconcile() {
    if (++count < Number(wanted)) return;
    console.log(performance.now() - began);
    process.exit(0);
  },
});
