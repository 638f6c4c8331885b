/** Names a sweep with both an event and a model, for each system whose defaults lack one of them. */
import { quoted } from "../../core/shell-word.ts";
import type { Comparison } from "./comparison.ts";

export interface ComparableSweep {
  /** The system's main metric. */
  readonly metric: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly faults: readonly string[];
  readonly nodes: readonly number[];
  /** An equation for the metric, if no default model applies. */
  readonly model?: string;
}

export const COMPARABLE_SWEEPS: ReadonlyMap<string, ComparableSweep> = new Map<string, ComparableSweep>([
  [
    "paxos",
    // A lone proposer needs one round trip for each phase.
    {
      metric: "commitLatency",
      settings: { clients: "node 0", rtt: "10ms" },
      faults: [],
      nodes: [3, 7],
      model: "commitLatency = 2 * rtt",
    },
  ],
  ["block-store", { metric: "repairTime", settings: {}, faults: ["crash node=3 at=10s"], nodes: [31, 35] }],
  [
    "failure-detector",
    // With the default of two intervals, the heartbeat after a lost one would tie with the timeout.
    {
      metric: "mistakeRate",
      settings: { detectionTimeout: "2.5s" },
      faults: ["loss probability=0.1"],
      nodes: [3, 7],
    },
  ],
  [
    "swim",
    // The model needs mistakes to be rare, because a member that is considered failed is not probed.
    {
      metric: "mistakeRate",
      settings: { suspicionMultiplier: "0" },
      faults: ["loss probability=0.04"],
      nodes: [16, 32],
    },
  ],
]);

export function sweepCommand(protocol: string, { settings, faults, nodes, model }: ComparableSweep): string {
  const words = [
    ...Object.entries(settings).map(([name, value]) => `${name}=${value}`),
    ...faults.flatMap((fault) => ["--fault", fault]),
    "--over",
    `nodes=${nodes.join()}`,
    ...(model === undefined ? [] : ["--model", model]),
  ];
  return `npx protolab sweep ${protocol} ${words.map(quoted).join(" ")}`;
}

/** Returns a line with that sweep's command, if its metric is wanted and has no comparison with an event and a prediction. */
export function comparableLines(
  protocol: string,
  metrics: readonly string[],
  comparisons: readonly Pick<Comparison, "measure" | "prediction" | "error">[],
): string[] {
  const sweep = COMPARABLE_SWEEPS.get(protocol);
  if (sweep === undefined || !metrics.includes(sweep.metric)) return [];
  const isCompared = comparisons.some(
    ({ measure, prediction, error }) =>
      measure === sweep.metric && prediction && error !== null && error > -1,
  );
  return isCompared ? [] : [`To compare ${protocol} with a model, run: ${sweepCommand(protocol, sweep)}`];
}
