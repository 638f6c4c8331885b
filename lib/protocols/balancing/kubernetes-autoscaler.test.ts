/** Checks the autoscaler's decisions on scripted utilizations against the rules of the Kubernetes HPA. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { balancer } from "../builders.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import type { ServerView } from "./knowledge.ts";
import { KubernetesAutoscaler } from "./kubernetes-autoscaler.ts";
import type { BalancerContext } from "./server-node.ts";

const INTERVAL = 15;
const SERVERS = 40;

/**
 * Returns the number of servers after each decision. The target utilization is 10%.
 *
 * @param utilizations the utilization of every ready server in each interval; the decision for interval i is
 *   made at 15 (i + 2) s
 */
function decisions(given: Partial<BalancerSettings>, utilizations: readonly number[]): number[] {
  const network = networks.lan({ nodes: SERVERS + 1, rtt: 0 });
  const defaults = balancer({ network, autoscaler: "kubernetes", scaleTarget: 0.1, metricAge: 0 }).settings;
  const scaler = new KubernetesAutoscaler({
    ...(defaults as unknown as BalancerSettings),
    scaleDelay: 3600,
    ...given,
  });
  const know = { time: 0, join() {}, leave() {}, isMember: () => true } as unknown as ServerView;
  const context = { send() {}, setTimer() {} } as unknown as BalancerContext;
  know.time = INTERVAL;
  scaler.look(know, context);
  let busy = 0;
  return utilizations.map((utilization) => {
    busy += utilization * INTERVAL;
    for (let server = 0; server < SERVERS; server++) scaler.handleUsage(server, { busy, at: know.time });
    know.time += INTERVAL;
    scaler.look(know, context);
    return scaler.target;
  });
}

test("one step scales up to at most max(2n, 4) servers", () => {
  const after = [1, 2, 3, 5].map((scaleFrom) => decisions({ scaleFrom }, [1])[0]);
  assert.deepEqual(after, [4, 4, 6, 10]);
});

test("the highest recommendation in the window keeps raising the count after a spike", () => {
  assert.deepEqual(decisions({ scaleFrom: 2 }, [1, 0.1, 0.1, 0.1, 0.1]), [4, 8, 16, 20, 20]);
});

test("the initial count is a recommendation, so nothing is removed in the first 300 s", () => {
  const counts = decisions({ scaleFrom: 10 }, new Array<number>(19).fill(0.05));
  assert.deepEqual(counts, [...new Array<number>(18).fill(10), 5]);
});

test("servers that are still starting are left out of a scale-down", () => {
  // Ten servers are starting. The ten ready ones are at half the target, so five are enough.
  assert.deepEqual(decisions({ scaleFrom: 10, scaleWindow: 0 }, [0.2, 0.05]), [20, 5]);
});
