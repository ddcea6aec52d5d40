import { hexId } from "../../../lib/base/index.ts";
import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import { badArgs } from "../failure.ts";
import type { Command, Invocation } from "../invocation.ts";
import { toGoMessage } from "../print/json.ts";
import { encodings, type Printer, type Report } from "../print/printer.ts";
import { type Table, writeRows } from "../print/table.ts";
import { decodeText, encodeText, quote, quoteText } from "../syntax/byte-string.ts";
import { type FlagTable, toggle } from "../syntax/flags.ts";
import { parseMemberId } from "../syntax/numbers.ts";
import { CONSISTENCY_FLAG, isSerializable } from "../syntax/requests.ts";

const { memberAdd, memberRemove, memberUpdate, memberPromote, memberList } = pb.ClusterService;
type Members = pb.MemberListResponse & { readonly member?: pb.Member | undefined };

/** With `--hex`, the IDs in the JSON of these commands are strings. */
function memberEncodings(response: Members): Pick<Report, "json" | "protobuf"> {
  const { header, member, members } = response;
  const plain = member
    ? encodings("MemberAddResponse", pb.MemberAddResponse, response)
    : encodings("MemberListResponse", pb.MemberListResponse, response);
  const hexMember = (one: pb.Member) => ({ ...toGoMessage("Member", one), ID: hexId(one.id) });
  const hexJson = () => ({
    header: {
      ...toGoMessage("ResponseHeader", header),
      cluster_id: hexId(header?.clusterId ?? 0n),
      member_id: hexId(header?.memberId ?? 0n),
    },
    ...(member && { member: hexMember(member) }),
    members: members.map(hexMember),
  });
  return { ...plain, json: (printer) => (printer.isHex ? hexJson() : plain.json(printer)) };
}

function changeReport(response: Members, id: bigint, change: string): Report {
  const padded = (value: bigint): string => hexId(value).padStart(16);
  const simple = ({ out }: Printer): void => out.line(`Member ${padded(id)} ${change} cluster ${padded(response.header?.clusterId ?? 0n)}`);
  return { ...memberEncodings(response), simple };
}

function readPeerUrls({ line }: Invocation): readonly string[] {
  if (line.string("peer-urls") === "") throw badArgs("member peer urls not provided");
  return decodeText(line.string("peer-urls")).split(",");
}

async function add(invocation: Invocation): Promise<void> {
  const { line, out } = invocation;
  const [name] = invocation.expectArgs("member name");
  const peerUrls = readPeerUrls(invocation);
  const client = await invocation.connect();
  const response = await client.write(memberAdd, { peerUrls, isLearner: line.boolean("learner") });
  const id = response.member?.id ?? 0n;
  invocation.show(changeReport(response, id, response.member?.isLearner ? "added as learner to" : "added to"));
  if (invocation.printer.format !== "simple") return;
  const cluster = response.members.flatMap((member) =>
    member.peerUrls.map((url) => `${member.id === id ? name : encodeText(member.name)}=${encodeText(url)}`),
  );
  out.line(`\nETCD_NAME=${quote(name)}`);
  out.line(`ETCD_INITIAL_CLUSTER=${quote(cluster.join(","))}`);
  out.line(`ETCD_INITIAL_ADVERTISE_PEER_URLS=${quote(line.string("peer-urls"))}`);
  out.line('ETCD_INITIAL_CLUSTER_STATE="existing"');
}

const changeMember = (method: typeof memberRemove | typeof memberPromote, change: string) => async (invocation: Invocation) => {
  const id = parseMemberId(...invocation.expectArgs("member ID"));
  const client = await invocation.connect();
  invocation.show(changeReport(await client.write<{ id: bigint }, Members>(method, { id }), id, change));
};

async function update(invocation: Invocation): Promise<void> {
  const id = parseMemberId(...invocation.expectArgs("member ID"));
  const peerUrls = readPeerUrls(invocation);
  const client = await invocation.connect();
  invocation.show(changeReport(await client.write(memberUpdate, { id, peerUrls }), id, "updated in"));
}

async function list(invocation: Invocation): Promise<void> {
  const linearizable = !isSerializable(invocation.line);
  const client = await invocation.connect();
  const response = await client.read(memberList, { linearizable });
  const table: Table = {
    headings: ["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"],
    rows: response.members.map(({ id, name, peerUrls, clientUrls, isLearner }) => [
      hexId(id),
      name === "" ? "unstarted" : "started",
      name,
      peerUrls.join(),
      clientUrls.join(),
      String(isLearner),
    ]),
  };
  const fields = (printer: Printer): void => {
    printer.headerFields(response.header);
    for (const member of response.members) {
      printer.memberField("ID", member.id);
      printer.field("Name", quoteText(member.name));
      for (const url of member.peerUrls) printer.field("PeerURL", quoteText(url));
      for (const url of member.clientUrls) printer.field("ClientURL", quoteText(url));
      printer.field("IsLearner", member.isLearner);
      printer.out.line();
    }
  };
  invocation.show({ ...memberEncodings(response), simple: ({ out }) => writeRows(out, table), table: () => table, fields });
}

const PEER_URLS: FlagTable = { "peer-urls": { type: "string", help: "the member's peer URLs, separated by commas" } };

export const MEMBER_COMMAND: Command = {
  summary: "Manage the members of the cluster",
  subcommands: {
    add: { usage: "<name>", summary: "Add a member", flags: { ...PEER_URLS, learner: toggle("add it without a vote") }, run: add },
    remove: { usage: "<memberID>", summary: "Remove a member", run: changeMember(memberRemove, "removed from") },
    update: { usage: "<memberID>", summary: "Change a member's peer URLs", flags: PEER_URLS, run: update },
    list: { summary: "List the members", flags: CONSISTENCY_FLAG, run: list },
    promote: { usage: "<memberID>", summary: "Give a learner a vote", run: changeMember(memberPromote, "promoted in") },
  },
};
