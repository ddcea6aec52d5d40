// This is the `--setup` that turns on authentication. It prints the variables from which the clients take their credentials.
import { AuthService } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { callUnary, connect } from "../store-calls.ts";

const LOGIN = { name: "root", password: "a password of the test" };
const CALL_MS_MAX = 60_000;

const client = connect((process.env["ETCD_ENDPOINTS"] as string).split(",")[0] as string);
await callUnary(client, AuthService.userAdd, LOGIN, CALL_MS_MAX);
await callUnary(client, AuthService.userGrantRole, { user: LOGIN.name, role: "root" }, CALL_MS_MAX);
await callUnary(client, AuthService.authEnable, {}, CALL_MS_MAX);
const { token } = await callUnary(client, AuthService.authenticate, LOGIN, CALL_MS_MAX);
client.close();
const { name, password } = LOGIN;
console.log(`export STORE_TOKEN='${token}' STORE_USER='${name}' STORE_PASSWORD='${password}' TRIMAST_USER='${name}:${password}'`);
