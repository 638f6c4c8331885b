/** Tests that the size of an autoscaled fleet depends on its load history. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { networks } from "../../core/spec/networks.ts";
import { balancer } from "../builders.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { fleetAfter } from "./fleet-history.ts";

test("a load change within the tolerance leaves the fleet size unchanged, and a larger one resizes it", () => {
  const network = networks.lan({ nodes: 301, rtt: 0 });
  const { settings } = balancer({ network, serviceTime: 1e-5, autoscaler: "kubernetes", scaleFrom: 100 });
  const after = (rate: number): number =>
    fleetAfter(settings as unknown as BalancerSettings, {
      rateAt: () => rate,
      seconds: 3600,
      random: randomStreams(1).stream("noise"),
    });
  // At 7 million requests per second, 100 servers are at the target of 70%.
  assert.deepEqual([6.5e6, 7.5e6, 4.935e6, 8.435e6].map(after), [100, 100, 71, 121]);
});
