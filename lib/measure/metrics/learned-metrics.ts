/** Remembers the quantities that runs of processes have reported. Code may report names that no trial run reaches. */
import type { MetricInfo } from "../../core/general-metrics.ts";
import { measuresOfQuantities } from "../../protocols/process-protocol.ts";
import { type OwnProtocol, ownProtocol, ownProtocols } from "../../protocols/registry.ts";
import type { OwnMeasure } from "../../simulation/custom-metrics.ts";
import type { QuantityInfos } from "../../simulation/processes/model.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";

interface Learned {
  readonly wholes: Record<string, OwnMeasure>;
  /** The parts of quantities, which are too many to list among the metrics. */
  readonly parts: Map<string, MetricInfo>;
}

const byProtocol = new WeakMap<AnyProtocol, Learned>();

const learnedBy = (own: OwnProtocol | undefined): Learned | undefined => own && byProtocol.get(own.protocol);

export function learnQuantities(protocol: AnyProtocol, infos: QuantityInfos): void {
  const known: Learned = byProtocol.get(protocol) ?? { wholes: {}, parts: new Map() };
  byProtocol.set(protocol, known);
  for (const [name, measure] of Object.entries(measuresOfQuantities(infos)))
    if (infos[name].part === undefined) known.wholes[name] = measure;
    else known.parts.set(name, measure);
}

/** Returns the learned metrics of one protocol, or of all. */
export const learnedMetrics = (protocol?: string): Readonly<Record<string, OwnMeasure>> =>
  protocol === undefined
    ? Object.assign({}, ...ownProtocols().map((own) => learnedBy(own)?.wholes))
    : (learnedBy(ownProtocol(protocol))?.wholes ?? {});

export const learnedPart = (name: string): MetricInfo | undefined =>
  ownProtocols()
    .flatMap((own) => learnedBy(own)?.parts.get(name) ?? [])
    .at(-1);
