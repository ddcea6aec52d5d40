import { request } from "node:http";
import { readClusterFile } from "../../src/cluster/directory/index.ts";

export interface Said {
  readonly code: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  readonly json: Readonly<Record<string, unknown>>;
}
interface Sent {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** A cluster's dashboard, asked as a browser asks it. */
export class TestDashboard {
  readonly url: string;
  constructor(dataDir: string) {
    const url = readClusterFile(dataDir)?.dashboard;
    if (url === undefined) throw new Error(`no dashboard in ${dataDir}`);
    this.url = url;
  }

  ask(path: string, { method = "GET", headers = {}, body }: Sent = {}): Promise<Said> {
    return new Promise((resolve, reject) => {
      const outgoing = request(new URL(path, this.url), { method, headers, agent: false }, (response) => {
        let text = "";
        response.setEncoding("utf8");
        response.on("data", (part: string) => {
          text += part;
        });
        response.on("error", reject);
        response.on("end", () => resolve({ code: response.statusCode ?? 0, headers: response.headers, text, json: jsonOf(text) }));
      });
      outgoing.on("error", reject);
      outgoing.end(body);
    });
  }

  /** The headers of a page that signed in. Rejects with the reason if it may not. */
  async signIn(credential: { readonly link: string } | { readonly token: string }): Promise<Readonly<Record<string, string>>> {
    // As browsers name a text that they send.
    const type = { "content-type": "text/plain;charset=UTF-8" };
    const { code, headers, json } = await this.ask("/session", { method: "POST", headers: type, body: JSON.stringify(credential) });
    if (code !== 200) throw new Error(`${code} ${json["message"]}`);
    const cookie = String(headers["set-cookie"]).split(";")[0] as string;
    return { cookie, "x-trimast-page": String(json["page"]) };
  }
}

function jsonOf(text: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    return {};
  }
}
