import type { NodeNetwork } from "../../../networking/network/index.ts";

/** Names all that a node adds to packet filters. */
export const tableName = (linkGroup: number): string => `trimast-${linkGroup.toString(16)}`;
export const policiesTableName = (linkGroup: number): string => `${tableName(linkGroup)}-policies`;

/** Those of a node whose process was killed: connections of the machine itself would still follow them. */
export async function removeTables(network: NodeNetwork, linkGroup: number): Promise<void> {
  const own = [tableName(linkGroup), policiesTableName(linkGroup)];
  const { stdout } = await network.try(["nft", "list", "tables"]).catch(() => ({ stdout: "" }));
  for (const line of stdout.split("\n")) {
    const [, family = "", name = ""] = line.split(" ");
    if (own.includes(name)) await network.try(["nft", "delete", "table", family, name]);
  }
}
