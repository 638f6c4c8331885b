/** Compares costs with amounts calculated by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import * as build from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { services as describeServices } from "../../protocols/services/describe-services.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { withPrices } from "./prices.ts";
import { billingSentence, costsOf, pricedMachines } from "./run-cost.ts";

const lan = (nodes: number) => networks.lan({ nodes, rtt: 0 });

function monthlyCost(system: SystemSpec, load: WorkloadSpec, operations: number): number {
  const run = simulateRun(protocolNamed(system.protocol), system, load, {
    seed: 1,
    warmUp: 1000,
    operations,
  });
  return costsOf(system, { ...run, issued: run.operations.issued }).monthlyCost ?? Number.NaN;
}

const autoscaled = (scaleFrom: number): SystemSpec =>
  withPrices(
    build.balancer({ network: lan(41), autoscaler: "kubernetes", scaleFrom, serviceTime: "50 ms" }),
    {
      machine: 0.1,
    },
  );

slow("an autoscaled fleet is billed by its machine time", () => {
  // Five busy servers at a target utilization of 70% need 7 or 8 servers, at $73 each.
  const busy = monthlyCost(autoscaled(8), workload.poisson(100), 5000);
  assert.ok(busy >= 7 * 73 && busy <= 8.01 * 73, `${busy}`);
  assert.equal(monthlyCost(autoscaled(2), workload.poisson(20), 1000).toFixed(2), "146.00");
});

test("an autoscaled server is billed from the time it is requested", () => {
  const system = build.balancer({
    network: lan(11),
    serviceTime: "10 ms",
    serviceScv: 0,
    scaleInterval: "10 s",
    scaleTarget: 0.5,
    scaleFrom: 1,
    scaleDelay: "1 min",
  });
  // One server at 90% is joined by a second after 10 s: 10 + 2 × 20 machine-seconds.
  const { own } = simulateRun(protocolNamed("balancer"), system, workload.deterministic(90), {
    seed: 1,
    operations: 2700,
  });
  assert.equal(Math.round(own["machineTime"]), 50);
});

const services = (first: string): SystemSpec =>
  describeServices({
    [first]: { servers: 2, workers: 50, steps: [{ call: "db" }] },
    db: { workers: 8, steps: [{ work: "1 ms" }] },
  });

slow("the services protocol bills every server regardless of its name, but not the client node", () => {
  for (const name of ["web", "router", "clients"]) {
    const cost = monthlyCost(withPrices(services(name), { machine: 0.1 }), workload.poisson(100), 10);
    assert.equal(cost.toFixed(2), "219.00");
  }
});

test("no protocol bills clients, attackers, or monitored targets", () => {
  const billed = (protocol: string, nodes: number, settings: SystemSpec["settings"]): number =>
    pricedMachines({ ...services("web"), protocol, network: lan(nodes), settings });
  assert.equal(billed("log", 9, { brokers: 3 }), 3);
  assert.equal(billed("lock-service", 8, { replicas: 3 }), 3);
  assert.equal(billed("redlock", 8, { masters: 5 }), 5);
  assert.equal(billed("clock-sync", 8, { servers: 2 }), 2);
  assert.equal(billed("monitoring", 50, { managers: 2 }), 3);
  assert.equal(billed("raft", 5, {}), 5);
  assert.equal(
    pricedMachines(build.proofOfWork({ network: lan(5), attack: "selfish", attackerShare: 0.3 })),
    4,
  );
});

const threeZones = (region: string): SystemSpec => {
  const sites = ["a", "b", "c"];
  const rtt = sites.map((from) => sites.map((to) => (from === to ? 0 : 0.001)));
  const network = networks.fromMatrix({ sites, rtt, place: { a: 1, b: 1, c: 1 } });
  return withPrices(build.raft({ network }), { machine: 0.1, traffic: { a: region, b: region, c: region } });
};

slow("traffic between the zones of one region is billed", () => {
  // Two copies of 10 kB, 1000 times per second, at $0.02 per GB. Headers add about 2%.
  const expected = 219 + ((2 * 1e4 * 1000 * 730 * 3600) / 1e9) * 0.02;
  const cost = monthlyCost(threeZones("aws/eu-central-1"), workload.poisson(1000, { payload: 1e4 }), 9000);
  assert.ok(Math.abs(cost / expected - 1) < 0.04, `${cost}, expected ${expected}`);
});

test("Google Cloud bills traffic per GiB, and traffic within a site is free", () => {
  assert.deepEqual(threeZones("gcp/us-central1").prices?.perByte?.[0], [0, 0.01 / 2 ** 30, 0.01 / 2 ** 30]);
});

test("the billing sentence lists billed and unbilled items", () => {
  assert.equal(
    billingSentence(withPrices(services("web"), { machine: 0.1, requests: 0.4 })),
    "Billed: 3 machines at $0.1 per hour and requests at $0.4 per million, but not 1 other node (clients).",
  );
  assert.equal(
    billingSentence(autoscaled(8), 7.865),
    "Billed: an average of 7.87 out of 40 autoscaled machines at $0.1 per hour, but not 1 other node (dispatcher).",
  );
  assert.equal(
    billingSentence(threeZones("gcp/us-central1")),
    "Billed: 3 machines at $0.1 per hour and traffic between sites at $0.01 per GiB.",
  );
  assert.match(
    billingSentence(withPrices(threeZones("aws/us-east-1"), { machine: 1 })) ?? "",
    /but not traffic/,
  );
  assert.equal(billingSentence(services("web")), null);
});
