// Runs on a machine of access.test.ts as one caller. Reads { uid, credentials, attempts }, and prints the outcome of each attempt.
const { uid, credentials, attempts } = JSON.parse(require("node:fs").readFileSync(0, "utf8"));
const [dgram, http, http2, https, net] = ["dgram", "http", "http2", "https", "net"].map((name) => require(`node:${name}`));
process.setgroups([]);
process.setgid(uid);
process.setuid(uid);
const { token, pair, storePair = pair } = credentials;

function send({ url, method = "GET", body, headers, isBare }) {
  const shown = isBare ? {} : { ...pair, headers: { ...headers, ...(token && { authorization: `Bearer ${token}` }) } };
  return new Promise((resolve, reject) => {
    const request = (url.startsWith("https") ? https : http).request(url, { method, rejectUnauthorized: false, ...shown }, (response) => {
      let text = "";
      response
        .on("data", (part) => (text += part))
        .on("end", () => resolve({ code: response.statusCode, headers: response.headers, text }));
    });
    request
      .on("upgrade", () => resolve({ code: 101 }))
      .on("error", reject)
      .end(body && JSON.stringify(body));
  });
}

const KINDS = {
  http: async (attempt) => (await send(attempt)).code,
  session: async (attempt) => {
    const { headers, text } = await send({
      url: new URL("/session", attempt.url).href,
      method: "POST",
      body: { token: token ?? "none" },
      isBare: true,
    });
    const session = { cookie: String(headers["set-cookie"]).split(";")[0], "x-trimast-page": String(JSON.parse(text).page) };
    return (await send({ ...attempt, headers: session })).code;
  },
  grpc: ({ url }) =>
    new Promise((resolve, reject) => {
      const session = http2.connect(url, { ...storePair, rejectUnauthorized: false }).on("error", reject);
      const call = session.request({ ":method": "POST", ":path": "/etcdserverpb.Cluster/MemberList", "content-type": "application/grpc" });
      const settle = ({ "grpc-status": status }) => status !== undefined && resolve(`grpc ${status}`);
      call
        .on("response", settle)
        .on("trailers", settle)
        .on("error", reject)
        .on("close", () => resolve("closed"));
      call.resume().end(Buffer.alloc(5));
    }),
  connect: ({ to }) => new Promise((resolve, reject) => net.connect(to, () => resolve("open")).on("error", reject)),
  dns: ({ to }) =>
    new Promise((resolve, reject) => {
      const query = Buffer.from("\0\x01\x01\0\0\x01\0\0\0\0\0\0\x07cluster\x05local\0\0\x06\0\x01", "latin1");
      dgram.createSocket("udp4", () => resolve("open")).send(query, to.port, to.host, (error) => error && reject(error));
    }),
};

(async () => {
  const outcomes = [];
  for (const attempt of attempts) outcomes.push(await KINDS[attempt.kind](attempt).catch((error) => error.code ?? error.message));
  process.stdout.write(JSON.stringify(outcomes), () => process.exit());
})();
