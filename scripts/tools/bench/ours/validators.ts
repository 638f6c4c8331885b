/**
 * Times Byzantine consensus at 10^5 transactions per second, in batches of 1,000. The benchmark's `variant`
 * argument determines what counts as one operation: a simulated minute for `PROTOCOL`, or a message for
 * `PROTOCOL/NODES`.
 */
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { childArguments, report } from "../child.ts";

/** Batches per second. */
const RATE = 100;
/**
 * Settings suited to a large cluster. With its defaults, PBFT would order almost every request separately.
 */
const SETTINGS: Readonly<Record<string, object>> = {
  hotstuff: { spread: "everyone" },
  pbft: { inFlight: 1 },
};

const { variant, size, operations, seed } = childArguments();
const [name, group] = variant.split("/");
const nodes = group === undefined ? size : Number(group);
const protocol = protocolNamed(name);
const network = networks.lan({ nodes, rtt: 0.15, jitter: 0.05 });
const system = buildSystem(protocol, { network, ...SETTINGS[name] });
const load = workload.poisson(RATE, {
  clients: Array.from({ length: nodes }, (_, node) => `node ${node}`),
  payload: 512_000,
});

let done = 0;
let submitted = 0;
let completed = 0;
const begun = performance.now();
for (let run = seed; done < operations; run++) {
  const batches = (group === undefined ? 60 : 10) * RATE;
  const { messages } = simulateRun(protocol, system, load, {
    seed: run,
    warmUp: 0,
    operations: batches,
    history: "off",
    completion: () => {
      completed++;
    },
  });
  submitted += batches;
  done += group === undefined ? 1 : messages.sent;
}
report("validators", variant, done, (performance.now() - begun) / 1e3, completed / submitted);
