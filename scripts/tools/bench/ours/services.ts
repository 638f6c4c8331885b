/**
 * Compares one request through a chain of four services with four requests through one load balancer. Both
 * need the same number of messages and work items.
 *
 * Each service has one server, whose worker does not block on its calls. Every service is therefore an M/M/1
 * queue, and both variants have the same mean total time.
 */
import { networks } from "../../../../lib/core/spec/networks.ts";
import type { SystemSpec } from "../../../../lib/core/spec/system.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { services } from "../../../../lib/protocols/services/describe-services.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { childArguments, report } from "../child.ts";

const { variant, size, operations, seed } = childArguments();

/** Builds a chain of `size` services. Each does its work and then calls the next. */
function chain(): SystemSpec {
  const names = Array.from({ length: size }, (_, i) => `service ${i + 1}`);
  const description = names.map((name, i) => {
    const calls = i + 1 < size ? [{ call: names[i + 1] }] : [];
    return [name, { async: true, steps: [{ work: 1 }, ...calls] }] as const;
  });
  return services(Object.fromEntries(description), { rtt: 0 });
}

const isChain = variant === "services";
const system = isChain
  ? chain()
  : balancer({ network: networks.lan({ nodes: 2, rtt: 0 }), policy: "round-robin", serviceTime: 1 });
const count = isChain ? operations : size * operations;
let sum = 0;
const begun = performance.now();
simulateRun(protocolNamed(system.protocol), system, workload.poisson(0.5), {
  seed,
  operations: count,
  history: "off",
  completion: (time) => {
    sum += time;
  },
});
const elapsed = (performance.now() - begun) / 1e3;
report("services", variant, operations, elapsed, sum / operations);
