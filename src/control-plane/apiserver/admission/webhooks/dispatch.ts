import { type Clock, type Soon, TimeSlicer, whenAvailable } from "../../../../lib/host/index.ts";
import type { Authorizer } from "../../chain/index.ts";
import { Decisions, GROUP, inVersion, isReview, matchParts, type Seen, type StaticObjects } from "../../policies/index.ts";
import { type ResourceRow, type ResourceTable, releaseOfRow } from "../../resources/index.ts";
import type { AdmissionReader, AdmissionRequest } from "../types.ts";
import type { CallerParts } from "./caller.ts";
import type { Configurations } from "./configurations.ts";
import type { Objects } from "./review.ts";
import { type Applying, type Fitting, fitting } from "./selection.ts";

export interface WebhookPluginParts extends Omit<CallerParts, "metrics"> {
  readonly reader: AdmissionReader;
  readonly table: ResourceTable;
  /** All that a request is asked. */
  readonly authorizers: readonly Authorizer[];
  readonly clock: Clock;
  /** Incremented whenever a configuration of webhooks is written or deleted. */
  readonly changes: () => number;
  readonly staticObjects?: StaticObjects | undefined;
}

export const isSent = ({ row }: { readonly row: ResourceRow }): boolean =>
  !isReview(row) || !releaseOfRow(row).isOn("ExcludeAdmissionWebhookVirtualResources");

/** Runs `dispatch` with the webhooks whose rules name the request. Answers at once if there are none. */
export function dispatched(
  parts: WebhookPluginParts,
  configurations: Configurations,
  request: AdmissionRequest,
  dispatch: (found: readonly Fitting[], x: Applying) => Promise<void>,
): Soon<void> {
  return whenAvailable(configurations.now(), (hooks) => {
    const { table, reader, authorizers, clock } = parts;
    const match = matchParts(table, reader);
    // A failing webhook of the API must not guard the configurations, or it would prevent its own repair.
    const found = fitting(request.row.group === GROUP ? hooks.filter(({ isStatic }) => isStatic) : hooks, request, match);
    if (found.length === 0) return undefined;
    return dispatch(found, { table, match, decisions: new Decisions(authorizers, request), turns: new TimeSlicer(clock) });
  });
}

/** The request's objects as a webhook wants to see them. */
export const objectsFor = async (table: ResourceTable, request: AdmissionRequest, seen: Seen): Promise<Objects> => ({
  object: await inVersion(table, request, seen, request.object),
  old: await inVersion(table, request, seen, request.old),
});
