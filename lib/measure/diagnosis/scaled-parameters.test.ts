/** A parameter whose name suggests a unit gets a warning only if the study uses it in another unit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { KiB, Mbps, ms, us } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { scaledParameterWarnings } from "./scaled-parameters.ts";

const raftOn = (options: object) =>
  buildSystem(protocolNamed("raft"), { network: networks.lan({ nodes: 3, rtt: ms(1), ...options }) });

/** Returns the unit that the warning names, for network and workload options that depend on one parameter. */
function unitFound(
  name: string,
  values: number[],
  network: (x: number) => object,
  load = (_: number): object => ({}),
) {
  const made = study({ system: raftOn({}) });
  const plans = values.map((x) => ({
    point: { [name]: x },
    system: raftOn(network(x)),
    workload: workload.poisson(100, load(x)),
  }));
  const [warning] = scaledParameterWarnings(plans, (parameter) => made.unitOf(parameter));
  return warning && /uses them as (\S+);/.exec(warning.message)?.[1];
}

test("a converted value reveals its unit", () => {
  assert.equal(
    unitFound("rtt", [0, 1, 2], (x) => ({ rtt: ms(x) })),
    "ms",
  );
  assert.equal(
    unitFound("rtt", [50, 100], (x) => ({ rtt: us(x), jitter: 0.2 })),
    "us",
  );
  assert.equal(
    unitFound("bandwidth", [10, 100], (x) => ({ bandwidth: Mbps(x) })),
    "Mbit/s",
  );
  assert.equal(
    unitFound(
      "payload",
      [1, 4],
      () => ({}),
      (x) => ({ payload: KiB(x) }),
    ),
    "KiB",
  );
});

test("SI values, other factors, coincidences, and names without a unit get no warning", () => {
  assert.equal(
    unitFound("rtt", [0.001, 0.01], (x) => ({ rtt: x })),
    undefined,
  );
  assert.equal(
    unitFound(
      "rtt",
      [1, 2],
      (x) => ({ rtt: x }),
      (x) => ({ timeout: 3600 * x }),
    ),
    undefined,
  );
  assert.equal(
    unitFound("delay", [1, 2], (x) => ({ rtt: 3 * x })),
    undefined,
  );
  assert.equal(
    unitFound("delay", [1, 2], (x) => ({ rtt: ms(1) * x * x })),
    undefined,
  );
  assert.equal(
    unitFound("timeout", [1], () => ({})),
    undefined,
  );
  assert.equal(
    unitFound("distance", [1, 2], (x) => ({ rtt: ms(x) })),
    undefined,
  );
});

slow("a result warns once, unless the study states the unit", async () => {
  const run = (units: { rtt?: "one" }) =>
    study({ system: (p) => raftOn({ rtt: ms(p.rtt) }), workload: workload.poisson(100), units })
      .sweep({ rtt: [1, 10] })
      .run({
        seed: 1,
        operations: 100,
        warmUp: { rule: "fixed", operations: 20 },
        maxRuns: 5,
        workers: 1,
        progress: false,
      });
  const result = await run({});
  assert.equal(result.warnings.filter(({ kind }) => kind === "assumption").length, 1);
  assert.match(
    result.table().markdown(),
    /Warning: rtt is shown as if its values were in s, .* as ms; .*rtt: "one"/,
  );
  assert.doesNotMatch((await run({ rtt: "one" })).table().markdown(), /shown as if|RTT \(s\)/);
});
