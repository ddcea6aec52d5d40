import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { NodeService } from "../../../src/lib/wire/gen/csi-csi.ts";
import { RegistrationService } from "../../../src/lib/wire/gen/csi-registration.ts";
import { type ServedSocket, serveSocket } from "../../kit/socket-service.ts";

/** A driver that makes folders, remembers what it was asked, and refuses what the test tells it to. */
export class TestDriver {
  readonly name = "folders.test";
  readonly calls: [string, Readonly<Record<string, unknown>>][] = [];
  /** Name of a call -> why it fails. */
  readonly refusals = new Map<string, string>();
  registered: unknown;
  volumesMax = 7;
  readonly #ends: (() => void)[] = [];

  /** `root`: the kubelet's folder. */
  async start(root: string): Promise<void> {
    const folder = join(root, "plugins");
    mkdirSync(folder, { recursive: true });
    mkdirSync(join(root, "plugins_registry"), { recursive: true });
    const endpoint = join(folder, "csi.sock");
    await this.#serve(endpoint, NodeService, {
      nodeGetInfo: () => ({
        nodeId: "n-1",
        maxVolumesPerNode: this.volumesMax,
        accessibleTopology: { segments: [{ key: "zone.test/rack", value: "r1" }] },
      }),
      nodeGetCapabilities: () => ({ capabilities: [{ rpc: { type: 1 } }, { rpc: { type: 3 } }] }),
      nodePublishVolume: ({ targetPath }: { targetPath: string }) => void mkdirSync(targetPath, { recursive: true }),
    });
    await this.#serve(join(root, "plugins_registry/folders.sock"), RegistrationService, {
      getInfo: () => ({ type: "CSIPlugin", name: this.name, endpoint, supportedVersions: ["1.0.0"] }),
      notifyRegistrationStatus: (status) => {
        this.registered = status;
      },
    });
  }
  stop(): void {
    for (const end of this.#ends.splice(0)) end();
  }
  asked(): readonly string[] {
    return this.calls.map(([name]) => name).filter((name) => name.endsWith("Volume"));
  }

  async #serve(socket: string, service: ServedSocket["service"], answers: ServedSocket["answers"]): Promise<void> {
    const called = (name: string, request: never): void => {
      this.calls.push([name, request]);
      const refusal = this.refusals.get(name);
      if (refusal !== undefined) throw new Error(refusal);
    };
    this.#ends.push(await serveSocket({ socket, service, answers, called }));
  }
}
