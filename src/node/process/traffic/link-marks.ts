import type { NodeNetwork } from "../../../networking/network/index.ts";

export interface LinkMarksOptions {
  readonly network: NodeNetwork;
  /** Group of the links to this node's pods. */
  readonly group: number;
  /** Range of its pods' addresses. The first family is enough, since a pod has one link. */
  readonly range: string;
}

/** Marks links that an engine made as those of this node's pods: the packet filter knows them by their group, and policies hold for no others. */
export class LinkMarks {
  readonly #options: LinkMarksOptions;
  #marked: ReadonlySet<string> = new Set();
  constructor(options: LinkMarksOptions) {
    this.#options = options;
  }
  async update(): Promise<void> {
    const { network, group, range } = this.#options;
    const { stdout } = await network.run(["ip", "route", "show", "root", range]);
    const links = new Set(linksOf(stdout));
    for (const link of links) if (!this.#marked.has(link)) await network.try(["ip", "link", "set", link, "group", `${group}`]);
    this.#marked = links;
  }
}
/** A route to one address is that to a pod. Others lead to other machines. */
export const linksOf = (routes: string): readonly string[] =>
  routes.split("\n").flatMap((line) => /^[\d.]+ dev (\S+)/.exec(line)?.[1] ?? []);
