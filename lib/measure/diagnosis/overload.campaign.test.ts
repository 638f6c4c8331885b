/** At 120% of its capacity, every protocol's result reports the overload or the lost requests. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { mean } from "simple-statistics";
import { LimitError } from "../../core/errors.ts";
import { workload } from "../../core/spec/workloads.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { StudyRow } from "../../results/row.ts";
import { OK } from "../../simulation/timed/history.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { MIN_OPERATIONS } from "../planning/run-lengths.ts";
import {
  type Configuration,
  capacityOf,
  drawConfiguration,
  SERVING,
  studyAt,
  systemOf,
} from "./healthy-load.fixture.ts";

const SEEDS = 1;

const isReported = ({ warnings }: StudyRow): boolean =>
  warnings.some(({ kind }) => kind === "overload" || kind === "losses");

/**
 * Checks, independently of the diagnosis, whether a load is sustained over a run 8 times as long as the
 * study's. At 120% of the real capacity, the last quarter's latency would be more than twice the second
 * quarter's.
 */
function isSustained(configuration: Configuration, rate: number, { operations: short }: StudyRow): boolean {
  const operations = 8 * short;
  const latencies: number[] = [];
  try {
    simulateRun(
      protocolNamed(configuration.protocol),
      systemOf(configuration),
      workload.poisson(rate, configuration.load),
      {
        seed: 1,
        operations,
        maxSeconds: (1.5 * operations) / rate,
        history: "off",
        completion: (_commit, latency, _isRead, outcome) => outcome === OK && latencies.push(latency),
      },
    );
  } catch (error) {
    if (error instanceof LimitError) return false;
    throw error;
  }
  const quarter = (at: number): number =>
    mean(latencies.slice((at * operations) / 4, ((at + 1) * operations) / 4));
  return latencies.length >= 0.99 * operations && quarter(3) < 1.5 * quarter(1);
}

for (const protocol of SERVING)
  test(`${protocol} reports an overload at 120% of its capacity`, async (t) => {
    for (let seed = 0; seed < SEEDS; seed++) {
      const configuration = drawConfiguration(protocol, seed);
      const capacity = capacityOf(configuration);
      const where = JSON.stringify({ ...configuration, capacity });
      // The capacity estimate may be too low because of noise or batching. If so, raise the load by 20%.
      for (let fraction = 1.2; ; fraction *= 1.2) {
        const row = await studyAt(configuration, capacity, fraction);
        if (isReported(row)) break;
        const at = `${row.state} at ${fraction.toPrecision(3)} of the estimate`;
        t.diagnostic(`seed ${seed}: ${at}`);
        assert.ok(fraction < 20, `${at}: ${where}`);
        // An unsettled result is acceptable only near the real capacity, so a 20% higher load must be
        // reported.
        if (row.state === "unsettled") {
          assert.ok(
            isReported(await studyAt(configuration, capacity, 1.2 * fraction)),
            `${at}, and above: ${where}`,
          );
          break;
        }
        if (isSustained(configuration, fraction * capacity.rate, row)) continue;
        // A metastable collapse can take longer than these short runs. Runs of the default length must then show it.
        const usual = await studyAt(configuration, capacity, fraction, MIN_OPERATIONS);
        t.diagnostic(`seed ${seed}: collapses only in longer runs`);
        assert.ok(isReported(usual) || usual.state === "limit", `${at}: ${where}`);
        break;
      }
    }
  });
