/** The clients on node 0: they pick each request's endpoint and record its latency. Node 0 also runs the autoscalers. */
import type { ServiceGraph, Steps } from "../../core/services/graph.ts";
import { endpointLatency } from "../../simulation/deployment.ts";
import type { Operation } from "../../simulation/protocol.ts";
import type { Alarms } from "./alarms.ts";
import { ServiceScaler } from "./service-scaler.ts";
import type { ServicesContext } from "./services.ts";
import { branchAt } from "./step-draws.ts";
import { addSpent, KINDS, type LatencyBreakdown, Task } from "./task.ts";

/** The ticket (request ID) of a request that came directly from a client. */
const CLIENT_TICKET = -1;

interface Choice {
  readonly times: number;
  readonly site: number;
  readonly steps: Steps;
}

export class ServiceClients {
  /** Total latency of the completed requests in seconds, by service and then by kind of delay. */
  readonly spent: number[];
  /** The autoscalers, by the index of their service. */
  readonly scalers = new Map<number, ServiceScaler>();
  private readonly choices: readonly Choice[];
  /** The name of each endpoint's latency metric, by call site. */
  private readonly metrics = new Map<number, string>();

  constructor({ services, entries }: ServiceGraph, alarms: Alarms, context: ServicesContext) {
    this.spent = new Array<number>((services.length + 1) * KINDS.length).fill(0);
    this.choices = entries.map(({ share, call }) => ({
      times: share,
      site: call.id,
      steps: [{ kind: "calls", calls: [call] }],
    }));
    for (const { endpoint, call } of entries)
      if (endpoint !== null) this.metrics.set(call.id, endpointLatency(endpoint));
    for (const [index, { autoscaler }] of services.entries())
      if (autoscaler !== null) this.scalers.set(index, new ServiceScaler(services, index, alarms, context));
  }

  /** Creates a request's task. The choice depends only on the seed and the request, so designs share it. */
  taskOf(operation: Operation, context: ServicesContext): Task {
    const [{ site, steps }, draw] = branchAt(this.choices, context.lots(operation.id).uniform());
    const call = { ticket: CLIENT_TICKET, operation, site, patience: -1, draw };
    return new Task(0, call, steps, context.localTime(), Number.POSITIVE_INFINITY);
  }

  /** Ends a request. `spent` is null if it failed. */
  reply({ operation, site }: Task, spent: LatencyBreakdown | null, context: ServicesContext): void {
    if (spent === null) {
      context.refuse(operation, null);
      return;
    }
    const metric = this.metrics.get(site);
    if (metric !== undefined && context.isAwaited(operation)) context.observed(metric, spent.seconds);
    addSpent(spent, this.spent);
    context.reply(operation, operation.id);
  }
}
