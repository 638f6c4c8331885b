/**
 * Times the decisions of a load-balancing policy, including its bookkeeping. Each step chooses a server,
 * records the request, and completes the oldest request, so there are as many outstanding requests as
 * servers. The variant is `POLICY:SERVERS`, or just the policy, with `size` servers.
 *
 * The reported mean is the average chosen server index, scaled so that a uniform choice gives 1.
 */

import { randomStreams } from "../../../../lib/core/random/random.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import type { BalancerSettings } from "../../../../lib/protocols/balancing/balancer-settings.ts";
import { ServerView } from "../../../../lib/protocols/balancing/knowledge.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import { childArguments, report } from "../child.ts";

const KEYS = 2 ** 30;

class Dispatcher {
  private readonly knowledge: ServerView;
  private readonly reportsLoad: boolean;
  private readonly open: Int32Array;
  private readonly request = { id: 0, kind: "write", key: 0, bytes: 0, client: 0, handle: 0 } as const;
  private next = 0;

  constructor(settings: BalancerSettings, seed: number) {
    this.knowledge = new ServerView(settings, randomStreams(seed).stream("policy"), settings.servers);
    this.reportsLoad = settings.information === "reported";
    this.open = new Int32Array(settings.servers).fill(-1);
    for (let server = 0; server < settings.servers; server++) this.knowledge.policy.idle?.(server);
  }

  /** Makes `count` decisions and returns the sum of the chosen server indices. */
  decide(count: number): number {
    const { knowledge, open, reportsLoad, request } = this;
    let sum = 0;
    for (let i = 0; i < count; i++) {
      (request as { key: number }).key = (i * 0x9e3779b1) % KEYS;
      knowledge.time += 1e-3;
      const server = knowledge.policy.choose(request);
      knowledge.sent(server);
      if (reportsLoad) knowledge.report(server, knowledge.outstanding[server]);
      this.complete(open[this.next]);
      open[this.next] = server;
      if (++this.next === open.length) this.next = 0;
      sum += server;
    }
    return sum;
  }

  private complete(server: number): void {
    if (server < 0) return;
    const { knowledge } = this;
    knowledge.over(server);
    knowledge.policy.answered?.(server, 1, 1);
    if (knowledge.outstanding[server] === 0) knowledge.policy.idle?.(server);
    if (this.reportsLoad) knowledge.report(server, knowledge.outstanding[server]);
  }
}

const { variant, size, operations, seed } = childArguments();
const [policy, count] = variant.includes(":") ? variant.split(":") : [variant, String(size)];
const servers = Number(count);
// Build the settings for 10 servers and override the count below, to avoid building a 100,000-node network.
const small = balancer({
  network: networks.lan({ nodes: 11, rtt: 0 }),
  serviceTime: 1,
  policy: policy as BalancerSettings["policy"],
  ...(policy === "static-split" ? { plannedRate: 8 } : {}),
  // This policy requires a report interval, but the value is unused, because `decide` reports the load after
  // every request.
  ...(policy === "least-loaded" ? { reportInterval: 1 } : {}),
}).settings as unknown as BalancerSettings;
const planned = policy === "static-split" ? 0.8 * servers : small.plannedRate;
const settings = { ...small, servers, plannedRate: planned };
const dispatcher = new Dispatcher(settings, seed);
dispatcher.decide(Math.max(3 * servers, Math.ceil(operations / 10)));
const begun = performance.now();
const sum = dispatcher.decide(operations);
const elapsed = (performance.now() - begun) / 1e3;
report("decisions", variant, operations, elapsed, (2 * sum) / operations / (servers - 1));
