/** Tests weights and backup servers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { networks } from "../../core/spec/networks.ts";
import type { Operation } from "../../simulation/protocol.ts";
import { balancer } from "../builders.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { ServerView } from "./knowledge.ts";
import { WEIGHTED } from "./policies/weighted.ts";

function viewOf(given: object): ServerView {
  const { settings } = balancer({ network: networks.lan({ nodes: 5, rtt: 0 }), ...given });
  return new ServerView(settings as unknown as BalancerSettings, randomStreams(1).stream("policy"), 4);
}

test("every weighted policy splits requests in proportion to the weights", () => {
  for (const policy of Object.keys(WEIGHTED)) {
    const view = viewOf({ policy, weights: [5, 3] });
    for (let key = 0; key < 4000; key++) view.sent(view.choose({ key } as Operation, null));
    // The tolerance is four standard deviations of a random split.
    for (const [server, expected] of [2000, 1200, 400, 400].entries())
      assert.ok(Math.abs(view.outstanding[server] - expected) < 130, `${policy}: ${view.outstanding}`);
  }
});

test("backups are in rotation only while no other server is", () => {
  const view = viewOf({ policy: "round-robin", backups: 2 });
  const steps = [
    ["leave", 0],
    ["leave", 3],
    ["leave", 1],
    ["join", 3],
    ["join", 1],
    ["leave", 1],
  ] as const;
  const seen = steps.map(([step, server]) => {
    view[step](server);
    return view.members.join("");
  });
  assert.deepEqual(seen, ["1", "1", "2", "23", "1", "23"]);
});
