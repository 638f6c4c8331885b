/** Protocols may use the same metric name for different quantities. */
import assert from "node:assert/strict";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { quorumStore } from "../../protocols/builders.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

const chain = defineProtocol({
  name: "block-chain",
  boot: () => ({ blocks: 0 }),
  request: (node, operation, context) => {
    node.blocks++;
    context.reply(operation, operation.id);
  },
  messages: {},
  answers: "none",
  counts: ({ blocks }) => ({ blocks }),
  measures: {
    staleShare: { dimension: "time", title: "stale blocks", meaning: "age of a block", of: () => 0.25 },
  },
});

slow(
  "a metric uses its own protocol's title and unit, even if another protocol has a metric of that name",
  async () => {
    const network = networks.lan({ nodes: 3, rtt: 0.001 });
    const run = {
      seed: 1,
      operations: 100,
      minRuns: 5,
      maxRuns: 5,
      workers: 1,
      warmUp: { rule: "fixed", operations: 100 },
    } as const;
    const shown = async (system: ReturnType<typeof chain>): Promise<string> => {
      const result = await study({ system, workload: workload.poisson(50, { reads: 0.5 }) }).run(run);
      return result.table({ measures: ["staleShare"] }).toString();
    };
    assert.match(await shown(chain({ network })), /^stale blocks \[ms\]/);
    assert.match(await shown(quorumStore({ network })), /^ *stale reads/);
  },
);
