/**
 * The 2015 DynamoDB outage, a metastable failure: errors outlasted a short fault by hours, until requests
 * were paused.
 */
import { exponential } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { workload } from "../../core/spec/workloads.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Cases, overRuns, type Reproduction } from "./case.ts";

/**
 * Assumed values, because Amazon publishes none. The number of storage servers is a third higher than the
 * largest number from which the `restartHerd` model predicts recovery. In normal operation, the storage
 * servers use 14% of the metadata service's capacity.
 */
const SERVERS = 65;
const TIMEOUT = 10;
const CAPACITY = 5;
const THINK_TIME = 90;
const METADATA = 2;

/**
 * Returns the fraction of storage servers whose metadata request has been pending for longer than the
 * timeout, at each of the given minutes after the fault.
 */
function stalledFraction(minutes: readonly number[], paused: number, seed: number): number[] {
  const at = (minute: number): number => 60 * (30 + minute);
  const description = {
    storage: { workers: SERVERS, steps: [{ call: "metadata", timeout: TIMEOUT, retries: 1e5 }] },
    metadata: { steps: [{ work: 1 / CAPACITY / 2 }] },
  };
  const faults = [
    fault.pause({ node: METADATA, at: at(0), lasts: 120 }),
    // Requests are paused for ten minutes, and capacity doubles before they resume.
    fault.isolation({ node: METADATA, at: at(paused), lasts: 600 }),
    fault.slowNode({ node: METADATA, factor: 2, at: 0, lasts: at(paused + 5) }),
  ];
  const load = workload.closed(SERVERS, { think: exponential(THINK_TIME), timeout: "1 d" });
  const { history } = simulateRun(
    protocolNamed("services"),
    services(description, { rtt: 0, faults }),
    load,
    {
      seed,
      operations: 85 * SERVERS,
      history: "keep",
      warmUp: 0,
    },
  );
  return minutes.map((minute) => {
    const isWaiting = ({ invoked, completed }: (typeof history)[number]): boolean =>
      invoked < at(minute) - TIMEOUT && completed > at(minute);
    return history.filter(isWaiting).length / SERVERS;
  });
}

export const dynamodbOutage2015: Reproduction = {
  table: "dynamodb_outage_2015",
  tried: "an illustration with assumed inputs: errors persist until requests are paused, and then stop",
  async run(context) {
    const cases = new Cases(this.table);
    const { rows } = cases.table;
    const minuteOf = (event: RegExp): number =>
      Number(rows.find((row) => event.test(String(row.event)))?.minutes_after_trigger);
    const [plateau, paused, normal] = [/plateau/, /paused/, /normal/].map(minuteOf);
    const stays = await overRuns(context, (seed) => {
      const [first, last] = stalledFraction([plateau, paused - 1], paused, seed);
      return last / first;
    });
    context.progress(0.5);
    const before = "error rate as a share of its plateau, simulated";
    cases.calibrated(
      "before the pause",
      before,
      1,
      stays,
      cases.tolerance("5% on the error rate before the pause"),
    );
    const end = await overRuns(context, (seed) => 100 * stalledFraction([normal], paused, seed)[0]);
    cases.calibrated("normal again", "error rate, simulated [%]", 0, end, cases.tolerance("none at the end"));
    return cases.list;
  },
};
