import { expect, test } from "vitest";
import { inheritRecoveries } from "../../../src/master/machine/index.ts";

test("a second recovery inherits ancestors and addresses, but not its own address or an earlier verdict", () => {
  const at = (name: string) => ({ name, peerUrl: `https://${name}:2380` });
  const first = { clusterId: "2", beganWallMs: 1, ancestors: ["1"], oldMasters: [at("a"), { ...at("b"), goesOn: true }, at("c")] };
  const second = inheritRecoveries({ beganWallMs: 2, ancestors: [], oldMasters: [at("c")] }, [first], [at("a").peerUrl]);
  expect(second).toEqual({ beganWallMs: 2, ancestors: ["2", "1"], oldMasters: [at("c"), at("b")] });
});
