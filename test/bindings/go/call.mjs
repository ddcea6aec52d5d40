// Sends one request with the kubeconfig on standard input, and prints the status code and the body.
import { request } from "node:https";
import { text } from "node:stream/consumers";

const [method, path, body] = process.argv.slice(2);
const kubeconfig = await text(process.stdin);
const field = (name) => new RegExp(`${name}"?: "?([^\\s",]+)`).exec(kubeconfig)[1];
const [ca, cert, key] = ["certificate-authority", "client-certificate", "client-key"].map((name) => atob(field(`${name}-data`)));
request(field("server") + path, { method, ca, cert, key, agent: false, headers: { "content-type": "application/json" } })
  .on("response", async (response) => console.log(response.statusCode, await text(response)))
  .on("error", (error) => console.log(0, error.message))
  .end(body);
