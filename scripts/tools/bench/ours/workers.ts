/**
 * Times a Multi-Paxos study over a range of rates, including thread startup. The argument `variant` gives the
 * number of threads, and `size` gives the number of rates.
 */
import { exponential, shifted } from "../../../../lib/core/distributions.ts";
import { cpu } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { us } from "../../../../lib/core/units.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import { study } from "../../../../lib/study/study.ts";
import { childArguments, report } from "../child.ts";
import { latencyOf } from "./run-study.ts";

const { variant, size, operations, seed } = childArguments();
const REPLICATIONS = 10;
const system = buildSystem(protocolNamed("multi-paxos"), {
  network: networks.lan({ nodes: 5, oneWay: shifted(exponential(us(50)), us(250)), order: "datagram" }),
  cpu: cpu({ receive: us(10) }),
});
const rates = Array.from({ length: size }, (_, i) => 2000 + (8000 * i) / Math.max(1, size - 1));

const begun = performance.now();
const result = await study({ system, workload: (point) => workload.poisson(point.rate) })
  .sweep({ rate: rates })
  .run({
    seed,
    operations: Math.ceil(operations / size / REPLICATIONS),
    warmUp: { rule: "fixed", operations: 0 },
    minRuns: REPLICATIONS,
    maxRuns: REPLICATIONS,
    workers: Number(variant),
    progress: false,
  });
const elapsed = (performance.now() - begun) / 1e3;
const ok = result.rows.reduce((sum, row) => sum + row.ended.ok, 0);
const mean = result.rows.reduce((sum, row) => sum + latencyOf(row) / size, 0);
report("workers", variant, ok, elapsed, mean);
process.exit(0);
