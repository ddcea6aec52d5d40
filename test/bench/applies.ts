// Times what `kubectl apply` and operators wait for: the OpenAPI index, server-side applies and large Secrets.
import { type ApiSystem, call, made, startOurs, startPeer, within } from "./api-systems.ts";
import { alternate, type BenchOptions } from "./options.ts";
import { type Row, type Times, toTimeRows } from "./table.ts";

const KEYS = 8_000;
/** Of a Secret's value in base64. */
const SECRET_KB = 800;
const APPLIES = 5;
const SECRETS = 20;
const CORE = "/api/v1/namespaces/default";

async function timeAll(side: ApiSystem, scale: number): Promise<Times> {
  const [keys, secretKb] = [Math.ceil(KEYS * scale), Math.ceil(SECRET_KB * scale)];
  const times = new Map<string, number>();
  const time = async (name: string, count: number, request: (round: number) => ReturnType<typeof call>): Promise<void> => {
    const fromMs = performance.now();
    for (let round = 0; round < count; round++) {
      const { code, text } = await request(round);
      if (code >= 300) throw new Error(`${name}: ${code} ${text}`);
    }
    times.set(name, performance.now() - fromMs);
  };
  const toYaml = (round: number): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: large\ndata:\n${Array.from({ length: keys }, (_, i) => `  key${i}: value ${i} of round ${round}\n`).join("")}`;
  const data = { release: Buffer.alloc(secretKb * 750, "release").toString("base64") };

  made(await call(side, "POST", `${CORE}/configmaps`, { metadata: { name: "first" } }));
  await time("the first index of OpenAPI 3", 1, () => call(side, "GET", "/openapi/v3"));
  await time(`${APPLIES} applies of YAML with ${keys} keys`, APPLIES, (round) =>
    call(side, "PATCH", `${CORE}/configmaps/large?fieldManager=bench`, toYaml(round)),
  );
  await time(`${SECRETS} Secrets of ${secretKb} KB are created`, SECRETS, (round) =>
    call(side, "POST", `${CORE}/secrets`, { metadata: { name: `s${round}` }, data }),
  );
  return times;
}

export async function appliesBench({ apiPeerBinary, peerBinary, pairs, progress, scale = 1 }: BenchOptions): Promise<Row[]> {
  const starts = {
    ours: () => startOurs("api", 1),
    peer: apiPeerBinary && peerBinary ? () => startPeer(apiPeerBinary, peerBinary, 1) : undefined,
  };
  const runs = await alternate<() => Promise<ApiSystem>, Times>(starts, pairs, (start) => within(start, (side) => timeAll(side, scale)));
  progress("applies");
  return toTimeRows(runs);
}
