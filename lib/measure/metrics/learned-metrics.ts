import { measuresOfQuantities } from "../../protocols/process-protocol.ts";
import { type OwnProtocol, ownProtocol, ownProtocols } from "../../protocols/registry.ts";
import type { QuantityInfos } from "../../simulation/processes/model.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { Metric } from "./metric.ts";
import { ownMetric } from "./own-metrics.ts";

interface Learned {
  readonly wholes: Record<string, Metric>;
  /** The parts of quantities, which are too many to list among the metrics. */
  readonly parts: Map<string, Metric>;
}

const byProtocol = new WeakMap<AnyProtocol, Learned>();

const learnedBy = (own: OwnProtocol | undefined): Learned | undefined => own && byProtocol.get(own.protocol);

export function learnQuantities(protocol: AnyProtocol, infos: QuantityInfos): void {
  const known: Learned = byProtocol.get(protocol) ?? { wholes: {}, parts: new Map() };
  byProtocol.set(protocol, known);
  const declared = profileOf(protocol).quantities;
  for (const [name, measure] of Object.entries(measuresOfQuantities(infos))) {
    const { part } = infos[name];
    // Only the trial runs of a definition find out whether a time has elapsed.
    const metric = ownMetric(name, measure, { ...declared[part?.of ?? name], ...infos[name] });
    if (part === undefined) known.wholes[name] = metric;
    else known.parts.set(name, metric);
  }
}

/** Returns the learned metrics of one protocol, or of all. */
export const learnedMetrics = (protocol?: string): Readonly<Record<string, Metric>> =>
  protocol === undefined
    ? Object.assign({}, ...ownProtocols().map((own) => learnedBy(own)?.wholes))
    : (learnedBy(ownProtocol(protocol))?.wholes ?? {});

export const learnedPart = (name: string): Metric | undefined =>
  ownProtocols()
    .flatMap((own) => learnedBy(own)?.parts.get(name) ?? [])
    .at(-1);
