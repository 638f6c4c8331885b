/** A small study that runs both in a browser and in Node. */

import { runElections } from "../../analyses/experiments/elections.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { leaderCommitLatency } from "../../models/consensus/leader-commit-latency.ts";
import { raft } from "../../protocols/builders.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { study } from "../../study/study.ts";

/**
 * Returns JSON with the rows of a Raft study, a user-defined protocol, and elections, plus a warning that
 * needs trials, a table, and a chart title.
 */
export async function rows(): Promise<string> {
  const load = workload.poisson(500, { reads: 0.3, keys: 9 });
  const warmUp = { rule: "fixed", operations: 100 } as const;
  const options = { seed: 7, operations: 300, warmUp, precision: 0.5, progress: false } as const;
  const machines = (nodes: number) => ({
    network: networks.lan({ nodes, rtt: 0.001 }),
    cpu: cpu({ receive: 1e-5 }),
  });
  const result = await study({ system: (p) => raft(machines(p.nodes)), workload: load })
    .sweep({ nodes: [3, 5] })
    .compareWith(leaderCommitLatency, { tolerance: 0.1, map: { commitLatency: "commitLatency" } })
    .run(options);
  const echo = defineProtocol({
    name: "echo",
    messages: {},
    boot: () => ({}),
    request: (_node: object, operation, context) => context.reply(operation, operation.id),
  });
  const own = await study({ system: echo(machines(1)), workload: workload.poisson(500) }).run(options);
  const links = raft({ network: networks.lan({ nodes: 5, rtt: 0.014, egress: "100 Mbit/s" }) });
  const large = await study({ system: links, workload: workload.poisson(6, { payload: 1e5 }) }).run(options);
  const { title } = result.plot({ x: "nodes", y: "commitLatency" }).layout;
  const elected = await runElections({ system: raft(machines(3)), elections: 5, seed: 7, progress: false });
  return JSON.stringify(
    [result.rows, own.rows, elected.rows, large.warnings, result.table().toString(), title],
    (_key, value) =>
      typeof value === "number" && Number.isFinite(value) ? Number(value.toPrecision(12)) : value,
  );
}
