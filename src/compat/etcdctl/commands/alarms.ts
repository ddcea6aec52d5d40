import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import type { Command, Invocation } from "../invocation.ts";
import { encodings, type Report } from "../print/printer.ts";

const ALARM = pb.MaintenanceService.alarm;

export const alarmName = (alarm: number): string => Object.entries(pb.AlarmType).find(([, value]) => value === alarm)?.[0] ?? "UNKNOWN";

const alarmReport = (response: pb.AlarmResponse): Report => ({
  ...encodings("AlarmResponse", pb.AlarmResponse, response),
  simple({ out }) {
    for (const { memberId, alarm } of response.alarms) out.line(`${memberId ? `memberID:${memberId} ` : ""}alarm:${alarmName(alarm)}`);
  },
  fields(printer) {
    printer.headerFields(response.header);
    for (const { memberId, alarm } of response.alarms) {
      printer.memberField("MemberID", memberId);
      printer.field("AlarmType", alarmName(alarm));
      printer.out.line();
    }
  },
});

async function list(invocation: Invocation): Promise<void> {
  invocation.expectArgs();
  const client = await invocation.connect();
  invocation.show(alarmReport(await client.read(ALARM, {})));
}

async function disarm(invocation: Invocation): Promise<void> {
  invocation.expectArgs();
  const client = await invocation.connect();
  const context = client.timed();
  const alarms: pb.AlarmMember[] = [];
  for (const active of (await client.read(ALARM, {}, context)).alarms)
    alarms.push(...(await client.read(ALARM, { ...active, action: pb.AlarmRequestAlarmAction.DEACTIVATE }, context)).alarms);
  invocation.show(alarmReport({ header: undefined, alarms }));
}

export const ALARM_COMMAND: Command = {
  summary: "Manage alarms",
  subcommands: { disarm: { summary: "Clear all alarms", run: disarm }, list: { summary: "List all alarms", run: list } },
};
