import assert from "node:assert/strict";
import { test } from "node:test";
import { nearValues } from "../bases.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { clientsAt, constant, RING, subjectFor, WORKLOAD } from "../structures.fixture.ts";
import { inputsAt, UNLIMITED } from "../trace/inputs.ts";
import { type DerivedScope, derivedInputs, sharedSettings } from "./derived-inputs.ts";

const system = scripted(() => ({}), { width: 3, effort: 2 });
const read = (scope: Partial<DerivedScope>, workload = WORKLOAD) =>
  derivedInputs(system, workload, { protocol: system.protocol, inputs: ["width"], ...scope });

test("inputs come from the machines, the workload, and the protocol's settings", () => {
  const expected = {
    nodes: 5,
    rate: 100,
    payload: 1000,
    bandwidth: 8e8,
    diskBandwidth: UNLIMITED,
    requestDelay: 0,
    width: 3,
    effort: 2,
  };
  assert.deepEqual(read({ inputs: Object.keys(expected) }), expected);
  assert.equal(inputsAt(subjectFor(), subjectFor().at, 0).diskBandwidth, UNLIMITED);
});

test("a system is rejected if it differs from the derived one in anything but inputs and times", () => {
  assert.deepEqual(read({ inputs: [], fixed: { width: 3, cores: 1 } }), {});
  assert.throws(() => read({ protocol: "raft" }), /does not apply/);
  assert.throws(() => read({ fixed: { cores: 2 } }), /assumes cores=2, got 1/);
  assert.throws(() => read({ inputs: [] }), /assumes the default of width/);
  assert.throws(() => read({ inputs: ["width", "header"] }), /unknown input/);
  assert.throws(
    () => read({}, { ...WORKLOAD, arrivals: { process: "closed", clients: 1, think: constant(0) } }),
    /needs a request rate/,
  );
});

test("clients are at every node only if there are several nodes and none is left out", () => {
  const clients = (placement: number[], ...sites: (number | string)[]) =>
    sharedSettings(
      { ...RING, network: { ...RING.network, placement } },
      { ...WORKLOAD, ...clientsAt(...sites) },
    ).clients;
  assert.deepEqual(
    [clients([0, 0], 1, 0), clients([0, 0], 1, "east", "west"), clients([0], 0)],
    ["every node", "node 1,remote", "node 0"],
  );
});

test("the latencies of a path come from the system's own links", () => {
  const remote = scripted(() => ({ trips: 2 }));
  const free = {
    ...remote,
    network: { ...remote.network, egress: null },
    cpu: { ...remote.cpu, send: constant(0), receive: constant(0) },
  };
  const scope = { protocol: free.protocol, inputs: ["commitPath", "clientPathP99"] };
  nearValues(
    derivedInputs(free, { ...WORKLOAD, ...clientsAt("lan") }, scope),
    { commitPath: 0.004, clientPathP99: 0.006 },
    1e-6,
  );
});
