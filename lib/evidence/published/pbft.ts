/** PBFT's latency microbenchmark, as measured by its authors. */

import { mean } from "simple-statistics";
import { bisect } from "../../core/math/bisect.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { pbft } from "../../protocols/ledger/pbft/pbft.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { latenciesOf, MS } from "./byzantine-runs.ts";
import { Cases, overRuns, type Reproduction } from "./case.ts";

/**
 * Returns the mean latency of one closed-loop client on the authors' LAN, in ms. `handling` is the CPU time
 * per message.
 */
function meanLatency(handling: number, payload: number, seed: number): number {
  const lan = networks.lan({ nodes: 4, rtt: 0.0002, bandwidth: 10e6 });
  const system = systemBuilder(pbft)({
    network: lan,
    cpu: cpu({ receive: handling, send: handling }),
    // The measured replicas executed tentatively, and replied a delay early. Neither kind of client here matches that.
    replies: "contact",
    signTime: 0,
    verifyTime: 0,
    viewTimeout: 10,
  });
  const load = workload.closed(1, { clients: ["LAN"], payload });
  const run = simulateRun(erased(pbft), system, load, { seed, warmUp: 10, operations: 200, history: "keep" });
  return mean(latenciesOf(run)) * MS;
}

export const pbftMicrobenchmark: Reproduction = {
  table: "pbft_microbenchmark",
  tried:
    "the latency of a 4 kB request, after fitting the CPU cost per message to the published latency of an empty request; 4 kB results and read-only requests are not simulated",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10%");
    const [empty, large] = cases.table.rows;
    const isFaster = (cost: number): boolean =>
      meanLatency(cost, 0, context.seed) < Number(empty.read_write_ms);
    const { low } = bisect(0, 0.001, isFaster, { steps: 30 });
    const measure = "latency, simulated [ms]";
    const fitted = await overRuns(context, (seed) => meanLatency(low, 0, seed));
    cases.calibrated("request 0 kB", measure, Number(empty.read_write_ms), fitted, tolerance);
    const predicted = await overRuns(context, (seed) => meanLatency(low, 4096, seed));
    cases.simulated("request 4 kB", measure, Number(large.read_write_ms), predicted, tolerance);
    return cases.list;
  },
};
