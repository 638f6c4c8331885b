/**
 * Times the sampled simulation of a recorded day of 10^8 requests, with a fixed server count or an
 * autoscaler.
 */

import { simulateDay } from "../../../../lib/analyses/day/simulate-day.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/input/load/recorded-load.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import { childArguments, report } from "../child.ts";

const { variant, size, operations, seed } = childArguments();
const scaled = { autoscaler: "kubernetes", scaleFrom: 90, scaleDelay: "1 min" } as const;
const isScaled = variant === "autoscaler";
const system = balancer({
  network: networks.lan({ nodes: isScaled ? 141 : 95, rtt: 0 }),
  policy: "least-connections",
  serviceTime: "50 ms",
  ...(isScaled ? scaled : {}),
});
const begun = performance.now();
let answered = 0;
for (let i = 0; i < operations; i++) {
  const load = workload.schedule("load_llm_day#chat");
  const { measures } = await simulateDay({
    system,
    workload: load,
    requests: size,
    seed: seed + i,
    progress: false,
  });
  answered += measures["answeredShare"].mean;
}
report("day", variant, operations, (performance.now() - begun) / 1e3, answered / operations);
