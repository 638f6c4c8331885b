/**
 * Compares simulated Raft elections with the model.
 *
 * The criterion was fixed in advance. Timeout ranges span at least ten request delays (the candidate's disk
 * write plus one link), as Ongaro (2014, ch. 9) recommends, except for one narrower range. The model must lie
 * inside the simultaneous 99% confidence intervals of election time, unavailability, and split votes.
 *
 * With several times as many elections, the model turns out about 1% too high on slow links. After a split
 * vote, it restarts all timers one mean latency after the first timeout (Ongaro 2014, ch. 9), but a real
 * candidate restarts its timer when it starts the election. A Monte Carlo test of both variants below shows
 * that this explains the whole gap.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareElections, electionInputs } from "../../../../lib/analyses/experiments/election-models.ts";
import { elections } from "../../../../lib/analyses/experiments/elections.ts";
import { uniform } from "../../../../lib/core/distributions.ts";
import { RandomStream } from "../../../../lib/core/random/random.ts";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import type { SystemSpec } from "../../../../lib/core/spec/system.ts";
import { models } from "../../../../lib/models/index.ts";
import { raft } from "../../../../lib/protocols/builders.ts";
import { simultaneousLevel } from "../../../../lib/statistics/interval.ts";

interface Regime {
  readonly name: string;
  readonly oneWay: ReturnType<typeof uniform>;
  readonly fsync: number | null;
  /** Minimum and maximum election timeouts, in milliseconds. */
  readonly ranges: readonly (readonly [number, number])[];
}

const REGIMES: readonly Regime[] = [
  {
    name: "LAN",
    oneWay: uniform(1e-4, 3e-4),
    fsync: 0.002,
    ranges: [
      [25, 50],
      [50, 100],
      [100, 200],
      [150, 200],
      [150, 300],
    ],
  },
  {
    name: "WAN",
    oneWay: uniform(0.03, 0.04),
    fsync: null,
    ranges: [
      [300, 600],
      [400, 800],
      [500, 1000],
      [750, 1500],
      [1000, 3000],
    ],
  },
];

function group(regime: Regime, nodes: number, [min, max]: readonly [number, number]): SystemSpec {
  return raft({
    network: networks.lan({ nodes, oneWay: regime.oneWay }),
    disk: regime.fsync === null ? null : disk.fsync(regime.fsync),
    electionTimeoutMin: min / 1e3,
    electionTimeoutMax: max / 1e3,
    heartbeatInterval: min / 2e3,
  });
}

const SIZES = [3, 5, 7];
const ASKED = ["electionTime", "unavailability", "firstSplit"];
const LEVEL = simultaneousLevel(0.99, ASKED.length * SIZES.length * REGIMES.length * 5);

for (const regime of REGIMES) {
  for (const nodes of SIZES) {
    test(`election time and unavailability match the model: ${regime.name}, ${nodes} nodes, five timeout ranges`, () => {
      for (const range of regime.ranges) {
        const result = elections({ system: group(regime, nodes, range), elections: 1000, seed: 9 });
        for (const { measure, simulated, predicted, inside } of compareElections(result, { level: LEVEL })) {
          if (!ASKED.includes(measure)) continue;
          const { mean, low, high } = simulated;
          assert.ok(
            inside,
            `${range.join("-")} ms ${measure}: ${predicted}, simulated ${mean}: ${low} … ${high}`,
          );
          // The interval must be narrow enough to expose a model that omits the heartbeat phase (25% error)
          // or the votes.
          const width = (high - low) / mean;
          assert.ok(
            measure === "firstSplit" || width < 0.2,
            `${range.join("-")} ms ${measure}: too wide, ${width}`,
          );
        }
      }
    });
  }
}

/**
 * Estimates by Monte Carlo the mean election time when two of three servers survive. A candidate wins unless
 * the other has also become a candidate before its request arrives. With `whenStanding`, each timer restarts
 * when its node starts an election. Otherwise, both restart when the first request arrives, as in the model.
 */
function countedMean(min: number, max: number, whenStanding: boolean): { mean: number; error: number } {
  const random = new RandomStream(1, 2, 3, 4);
  random.restart(5);
  const between = (low: number, high: number): number => low + (high - low) * random.uniform();
  const latency = (): number => between(0.03, 0.04);
  const timer = (): number => between(min, max);
  const count = 200_000;
  let sum = 0;
  let squares = 0;
  for (let i = 0; i < count; i++) {
    const lastHeartbeat = -between(0, min / 2);
    let timers = [lastHeartbeat + latency() + timer(), lastHeartbeat + latency() + timer()];
    for (;;) {
      const first = Math.min(...timers);
      const second = Math.max(...timers);
      const asked = first + latency();
      if (asked < second) {
        const time = asked + latency();
        sum += time;
        squares += time * time;
        break;
      }
      timers = whenStanding ? [first + timer(), second + timer()] : [asked + timer(), asked + timer()];
    }
  }
  const mean = sum / count;
  return { mean, error: Math.sqrt((squares / count - mean * mean) / count) };
}

test("the model's overestimate is fully explained by its restarting all timers together", () => {
  for (const [min, max, least, most] of [
    [0.3, 0.6, 0.01, 0.02],
    [0.5, 1, 0.003, 0.008],
  ] as const) {
    const inputs = electionInputs(group(REGIMES[1], 3, [1e3 * min, 1e3 * max]));
    const formula = models.electionTime(inputs).electionTime;
    const together = countedMean(min, max, false);
    const apart = countedMean(min, max, true);
    assert.ok(
      Math.abs(formula - together.mean) < 4 * together.error,
      `${formula}, Monte Carlo ${together.mean}`,
    );
    const slow = formula / apart.mean - 1;
    assert.ok(slow > least && slow < most, `too high by ${slow}`);
  }
});

test("with a timeout range of only four latencies, the model overestimates the election time", () => {
  const wan = { ...REGIMES[1], oneWay: uniform(0.03, 0.04) };
  const result = elections({ system: group(wan, 3, [300, 450]), elections: 4000, seed: 9 });
  const [time] = compareElections(result, { level: 0.99 });
  // The model restarts all timers one latency after the first timeout. In a split vote between two servers,
  // both are candidates and restart their own timers up to one latency earlier. This happens p/(1 − p) times
  // per election.
  const { splitVote, expectedTerms } = models.electionTime(electionInputs(result.system));
  assert.ok(splitVote > 0.35 && !time.inside && time.error < 0, `${time.error}`);
  const { mean } = countedMean(0.3, 0.45, true);
  assert.ok(time.simulated.low < mean && mean < time.simulated.high, `${mean}`);
  assert.ok(
    time.predicted - time.simulated.high < (expectedTerms - 1) * 0.035,
    "the gap is larger than the timer restarts explain",
  );
});
