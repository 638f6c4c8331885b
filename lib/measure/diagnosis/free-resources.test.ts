import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu } from "../../core/spec/machines.ts";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { freeResources } from "./free-resources.ts";
import { copies, lan, PLAIN, stub } from "./runs.fixture.ts";

const costly = { ...PLAIN, cpu: cpu({ send: 1e-6 }), network: { ...lan(2), egress: 1e9 } };
const point = (more: Partial<SystemSpec> = {}, payload = 100) => ({
  system: { ...costly, ...more },
  workload: workload.poisson(1, { payload }),
});
const noteOf = (...cases: Parameters<typeof freeResources>[0]) =>
  freeResources(cases)[0]?.split(", unlike")[0];

test("the note lists the free resources, and says whether all points share them", () => {
  assert.deepEqual(noteOf(point(PLAIN, 0)), "CPU time, link bandwidth, and payloads are free here");
  assert.deepEqual(noteOf(point(PLAIN)), "CPU time and link bandwidth are free here");
  assert.deepEqual(noteOf(point({}, 0)), "payloads are free here");
  assert.deepEqual(noteOf(point(), point({ cpu: PLAIN.cpu })), "CPU time is free at some points");
});

test("any one cost on any machine means that a resource is not free", () => {
  for (const costs of [{ receive: 1e-6, request: 0 }, { send: 1e-6 }, { request: 1e-6 }, { perByte: 1e-9 }])
    assert.deepEqual(noteOf(point({ cpu: cpu(costs) })), undefined);
  assert.deepEqual(noteOf(point({ network: { ...lan(2), ingress: 1e9 } })), undefined);
  assert.deepEqual(
    noteOf(
      point({
        ...PLAIN,
        machines: [
          { nodes: [0], cpu: costly.cpu },
          { nodes: [1], bandwidth: 1e9 },
        ],
      }),
    ),
    undefined,
  );
});

test("resources that are unused, or free by default too, are not mentioned", () => {
  assert.deepEqual(noteOf(point({ network: lan(1) }, 0)), undefined);
  assert.deepEqual(
    noteOf({ system: costly, workload: NO_CLIENTS }, { system: costly, workload: null }),
    undefined,
  );
  assert.deepEqual(noteOf(point(stub({ defaults: { cpuSend: "0 us", bandwidth: "none" } }), 0)), undefined);
  assert.deepEqual(
    noteOf(point(stub({ defaults: { cpuSend: "0 us", payload: "0 B" } }), 0)),
    "link bandwidth is free here",
  );
});

test("a sweep of over 100 points is sampled", () => {
  assert.ok(noteOf(point(), point(PLAIN), ...copies(98, point())));
  assert.deepEqual(noteOf(point(), point(PLAIN), ...copies(99, point())), undefined);
});

test("a machine without a bandwidth leaves the links free", () => {
  assert.deepEqual(
    noteOf(point({ network: lan(2), machines: [{ nodes: [0] }] })),
    "link bandwidth is free here",
  );
});
