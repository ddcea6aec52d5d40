import type { ResourceTable } from "../../resources/index.ts";
import type { AdmissionSettings } from "../settings.ts";
import type { AdmissionPlugin, AdmissionReader } from "../types.ts";
import { alwaysAdmit, alwaysDeny } from "./always.ts";
import { alwaysPullImages } from "./always-pull-images.ts";
import { limitAntiAffinity } from "./anti-affinity.ts";
import { eventRateLimit } from "./event-rate-limit.ts";
import { tolerateExtendedResources } from "./extended-resources.ts";
import { denyServiceExternalIps } from "./external-ips.ts";
import { type AsksImages, imagePolicy } from "./image-policy.ts";
import { namespaceExists, provideNamespace } from "./namespaces.ts";
import { type AsksRight, ownerPermissions } from "./owner-references.ts";
import { podNodeSelector } from "./pod-node-selector.ts";
import { podTolerations } from "./pod-tolerations.ts";

export interface OptionalParts {
  readonly reader: AdmissionReader;
  readonly settings: AdmissionSettings;
  readonly monotonicMs: () => number;
  readonly table: Pick<ResourceTable, "byKind">;
  readonly mayDo: AsksRight;
  readonly createNamespace: (name: string) => Promise<void>;
  /** Absent: no server of image policies is configured. */
  readonly askImages: AsksImages | undefined;
}

/** Plugins that run only where a cluster enables them. */
export function optionalPlugins(parts: OptionalParts): readonly AdmissionPlugin[] {
  const { reader, settings, monotonicMs, table, mayDo, createNamespace, askImages } = parts;
  return [
    alwaysAdmit,
    provideNamespace(reader, createNamespace),
    namespaceExists(reader),
    limitAntiAffinity,
    alwaysPullImages,
    ...(askImages === undefined || settings.imagePolicy === undefined ? [] : [imagePolicy(askImages, settings.imagePolicy, monotonicMs)]),
    podNodeSelector(reader, settings.nodeSelectors ?? { usual: {}, allowed: new Map() }),
    podTolerations(reader, settings.tolerations ?? { default: [], whitelist: [] }),
    eventRateLimit(settings.eventLimits ?? [], monotonicMs),
    tolerateExtendedResources,
    ownerPermissions(mayDo, table),
    denyServiceExternalIps,
    alwaysDeny,
  ];
}
