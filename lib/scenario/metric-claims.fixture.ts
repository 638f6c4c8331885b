/** Tests the claims of default models whose metric needs a study, such as a capacity, a percentile, or a repair time. */
import { type Feature, isActive } from "../core/spec/features.ts";
import { DEFAULT_TOLERANCE, predict } from "../measure/comparison/comparison.ts";
import { specOf } from "../measure/comparison/model-choice.ts";
import { shippedModel } from "../measure/comparison/protocol-formulas.ts";
import type { MetricName } from "../measure/metrics/metrics.ts";
import type { RunOptions } from "../measure/planning/options.ts";
import { simulatedAt } from "../results/row-estimates.ts";
import { study } from "../study/study.ts";
import { keepToClaims, type Outcome, pointsFor, type Settings, settingsIn } from "./model-claims.fixture.ts";
import { scenario } from "./scenario.ts";

interface Subject {
  readonly system: string;
  readonly metric: string;
  /** The time in seconds that a feature adds at the common points. */
  readonly scale: number;
  /** Settings that replace the common point of a feature. They are empty if the feature matters in `system`. */
  readonly points?: Partial<Record<Feature, string>>;
  readonly faults?: readonly string[];
  readonly run?: Partial<RunOptions>;
}

const SHORT = { operations: 600, warmUp: 100 };

export const SUBJECTS: Readonly<Record<string, Subject>> = {
  closedMva: {
    system: "station cpuReceive=exponential(mean=1ms) cpuSend=0s users=8 think=4ms",
    metric: "throughput",
    scale: 0.001,
    points: { cpu: "", cores: "cores=2", "non-Poisson arrivals": "", "requests timed by replies": "users=1" },
    run: SHORT,
  },
  jobTime: {
    system: "job-scheduler",
    metric: "clientLatency",
    scale: 0.005,
    points: {
      "non-Poisson arrivals": "users=1",
      "unequal links": "rtts=2ms,2ms,4ms,4ms,6ms,6ms,8ms,8ms,10ms,10ms",
    },
    run: { operations: 30, warmUp: 5 },
  },
  batchedAnswers: {
    system: "llm-serving rate=2/s",
    metric: "clientLatency",
    scale: 4,
    points: { "client distance": "clients=LAN rtt=1s" },
    run: { operations: 200, warmUp: 20 },
  },
  blockRecovery: {
    // The model is a lower bound. With a short `deadAfter`, it is 15% to 40% too low on any disk.
    system: "block-store blocks=100 packetBytes=16MB",
    faults: ["crash node=3 at=10s"],
    metric: "repairTime",
    scale: 1,
  },
  stationTail: {
    system: "station cpuReceive=exponential(mean=1ms) cpuSend=0s rate=500/s",
    metric: "clientLatency.p90",
    scale: 0.004,
    points: { cpu: "", cores: "cores=4 rate=3000/s" },
    run: { operations: 4000, warmUp: 200 },
  },
  leaderServiceTime: {
    system: "raft transport=ideal",
    metric: "capacity",
    scale: 0.001,
    points: { "overload in bursts": "arrivals=on-off" },
    run: { operations: 500 },
  },
  multiRaftThroughput: {
    system: "multi-raft keys=1000 rate=100/s clients=every node",
    metric: "capacity",
    scale: 0.001,
    run: { operations: 1000 },
  },
  chainThroughput: {
    system: "chain nodes=4 replicas=3 queryTime=5ms updateTime=50ms applyTime=20ms users=25",
    metric: "throughput",
    scale: 0.05,
    points: { "non-Poisson arrivals": "", "requests timed by replies": "", reads: "readShare=0.5" },
    run: SHORT,
  },
  quorumStaleness: {
    system:
      "quorum-store nodes=5 replicas=3 read=1 write=1 clients=node 3 hardware=ideal rtt=20ms jitter=1 order=datagram readShare=0.5 keys=1 rate=40/s",
    metric: "staleShare",
    scale: 0.02,
    points: {
      jitter: "",
      reads: "readShare=0.8 rate=400/s",
      "interfering commands": "rate=200/s",
    },
    run: { operations: 2000, warmUp: 100, histories: true },
  },
  failureDetectorQuality: {
    system:
      "failure-detector detector=fixed-timeout heartbeatInterval=1s detectionTimeout=1.1s rtt=200ms jitter=0.5",
    metric: "mistakeRate",
    scale: 1,
    points: { jitter: "", heartbeats: "heartbeatInterval=1.05s" },
    run: { horizon: "10 min" },
  },
  clockUncertainty: {
    system: "clock-sync method=ntp pollInterval=1s rate=5/s",
    metric: "uncertainty",
    scale: 0.01,
    run: SHORT,
  },
  slowestSender: { system: "causal-messages", metric: "untilAllSent", scale: 0.01, run: { runs: 10 } },
  chainForks: {
    system: "proof-of-work",
    metric: "propagationTime",
    scale: 1,
    points: { "egress bandwidth": "egress=10Mbit/s" },
  },
  stakeFinality: {
    system: "proof-of-stake",
    metric: "finalityTime",
    scale: 1,
    points: { "egress bandwidth": "egress=10Mbit/s", "unequal links": "rtts=0.2s,0.4s,1s,2s,3s" },
  },
  rotatingLeaders: {
    system: "hotstuff hardware=ideal signTime=0s verifyTime=0s rtt=10ms rate=200/s",
    metric: "blockTime",
    scale: 0.01,
    run: SHORT,
  },
  certifiedRounds: {
    system: "narwhal hardware=ideal noDelay=true rtt=20ms rate=200/s",
    metric: "orderTime",
    scale: 0.04,
    run: SHORT,
  },
};

function settingsAt(id: string, feature: Feature): Settings {
  const { system, scale, points = {} } = SUBJECTS[id];
  const own = points[feature];
  const { rate: _, ...common } = pointsFor(scale)[feature] ?? {};
  const all: Record<string, string | number> = {
    ...settingsIn(system),
    ...(own === undefined ? common : settingsIn(own)),
  };
  keepToClaims(id, all);
  if (all.rtts === scale) all.rtts = [1, 3, 5].map((factor) => `${factor * scale}s`).join();
  if ("rtts" in all) delete all.rtt;
  return all;
}

/** Compares a small study with the model, at the default tolerance. */
export async function testMetricClaim(id: string, feature: Feature): Promise<Outcome> {
  const { system: text, metric, faults, run } = SUBJECTS[id];
  const [name] = text.split(" ");
  const settings = settingsAt(id, feature);
  const command = `${name} ${JSON.stringify(settings)}`;
  const subject = study(scenario(name, settings, faults));
  const one = { point: {}, system: subject.systemAt({}), workload: subject.workloadAt({}) };
  const spec = specOf(shippedModel(id), [one.system.protocol], [metric]);
  const { outputs, inapplicable } = predict(spec, one);
  const predicted = outputs?.[spec.map[0].output];
  if (predicted === undefined || !isActive(feature, one.system, one.workload))
    return { holds: false, text: `${feature}: ${inapplicable ?? "inactive or unstable"} for ${command}` };
  const measure = metric as MetricName;
  const options = { seed: 1, runs: 5, workers: 1, progress: false, histories: false, measure, ...run };
  const { rows, mainMeasure } = await subject.run(options);
  const error = Number(simulatedAt(rows[0], mainMeasure)?.mean) / predicted - 1;
  return {
    holds: Math.abs(error) <= DEFAULT_TOLERANCE,
    text: `${feature}: off by ${(100 * error).toFixed(0)}% from ${predicted.toPrecision(3)} for ${command}`,
  };
}
