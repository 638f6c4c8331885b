/** Checks the capacity and bottleneck of deployments whose limits are nested. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ServicesInput, StepInput } from "../../core/services/description.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { slow } from "../../slow.fixture.ts";
import { type ServiceCapacity, serviceCapacity, whyUnmodeled } from "./service-capacity.ts";

const fixed = (ms: number): StepInput => ({ work: { ms: [ms] } });
const solved = (description: ServicesInput, rate = 1): ServiceCapacity =>
  serviceCapacity(services(description, { rtt: 0 }), rate);

slow("a service has no longer queue than its callers' limits allow", () => {
  const back = { workers: 1, steps: [{ work: "20 ms" }] } as const;
  const steps = [{ call: "back" }];
  // The callers only pass requests on, so the capacity is that of the single worker.
  for (const web of [{ workers: "unlimited", sockets: { back: 1 } }, { workers: 1 }, { workers: 4 }] as const)
    assert.equal(solved({ web: { ...web, steps }, back }).capacity.toFixed(1), "50.0");
  // M/M/1 at 80%.
  assert.equal(solved({ web: { workers: 1, steps }, back }, 40).latency.toFixed(4), "0.1000");
});

slow("the bottleneck is the resource whose doubling helps, and not the caller that fills up", () => {
  const eta = { workers: 2, steps: [{ work: "25 ms" }] } as const;
  const fanOut = { workers: 16, steps: [{ repeat: 4, fanOut: true, steps: [{ call: "eta" }] }] };
  assert.equal(solved({ api: fanOut, eta }).bottleneck, "worker pool of eta");
  assert.equal(
    solved({ api: { workers: 2, steps: [fixed(50), { call: "eta" }] }, eta }).bottleneck,
    "worker pool of api",
  );
});

test("a congested background step does not delay its request", () => {
  const { latency, capacity, bottleneck } = solved(
    {
      web: { workers: "unlimited", steps: [fixed(10), { background: [{ call: "mail" }] }] },
      mail: { steps: [fixed(100)] },
    },
    9,
  );
  assert.deepEqual(
    [latency.toFixed(5), capacity.toFixed(2), bottleneck],
    ["0.01000", "10.00", "worker pool of mail"],
  );
});

test("a cycle of services is given as the reason for a missing estimate", () => {
  const auth = { steps: [{ call: "feed", steps: [fixed(1)] }] };
  const system = services({ feed: { workers: 8, steps: [{ call: "auth" }] }, auth });
  assert.match(
    String(whyUnmodeled(system)),
    /must not form a cycle, got one through the worker pool of feed/,
  );
  assert.equal(whyUnmodeled(services({ feed: { steps: [fixed(1)] } })), null);
});
