/**
 * Tests a station's own metrics against a model, and the rejection of invalid settings.
 * `stations-theory.campaign.test.ts` covers all kinds of station.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { thorough } from "../../../../lib/cases.fixture.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { station } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

const SERVICE = ms(1);
const served = (settings: object) =>
  station({ network: network.lan({ nodes: 1, rtt: 0 }), serviceTime: SERVICE, ...settings });

thorough("a saturated bounded queue matches M/M/c/K in blocking probability and latency", async () => {
  const result = await study({
    title: "bounded",
    system: served({ servers: 2, places: 6 }),
    workload: workload.poisson(2 / SERVICE),
  })
    .compareWith(models.mmck, {
      tolerance: 0.05,
      map: { refusedShare: "blocking", commitLatency: "responseTime" },
      inputs: () => ({ arrivalRate: 2 / SERVICE, serviceTime: SERVICE, servers: 2, capacity: 6 }),
    })
    .run({
      seed: 11,
      precision: 0.02,
      operations: 5000,
      workers: 1,
      progress: false,
      measure: ["refusedShare", "commitLatency"],
    });
  assert.deepEqual(
    result.rows[0].comparisons.map(({ measure, verdict }) => [measure, verdict]),
    [
      ["refusedShare", "agrees"],
      ["commitLatency", "agrees"],
    ],
  );
});

test("a station rejects settings that have no effect and names the missing prerequisite", () => {
  const bare = (settings: object) => () =>
    station({ network: network.lan({ nodes: 1, rtt: 0 }), ...settings });
  assert.throws(bare({ discipline: "sharing" }), {
    name: "DomainError",
    message: 'station: discipline must be used with a serviceTime to have an effect, got "sharing"',
  });
  assert.throws(bare({ servers: 3 }), /servers must be used with a serviceTime to have an effect, got 3/);
  assert.throws(() => served({ servers: 4, places: 3 }), /places must be >= servers 4, got 3/);
});
