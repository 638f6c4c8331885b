import assert from "node:assert/strict";
import { test } from "node:test";
import { DomainError } from "../../core/errors.ts";
import { FREE_CPU } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { boundInputs } from "./bound-inputs.ts";

const MACHINES = { network: networks.lan({ nodes: 3, rtt: 0.001 }), cpu: FREE_CPU, disk: null };

/** Binds each numeric setting of each protocol at the value 0. A setting that gives no value maps to null. */
function bindZeros(): Record<string, object | null> {
  const bound: Record<string, object | null> = {};
  for (const { name, parameters } of protocolIndex.values())
    for (const [key, parameter] of Object.entries(parameters)) {
      if (!("dimension" in parameter)) continue;
      const model = {
        id: "probe",
        inputs: { [key]: { dimension: parameter.dimension, tex: "x", meaning: "x" } },
      };
      const system = { protocol: name, settings: { [key]: 0 }, ...MACHINES };
      try {
        bound[`${name} ${key}`] = boundInputs(
          model,
          { point: {}, system, workload: workload.poisson(1) },
          null,
        );
      } catch (error) {
        if (!(error instanceof DomainError)) throw error;
        bound[`${name} ${key}`] = null;
      }
    }
  return bound;
}

test("a 0 that stands for another value is not bound, whatever the help texts say", (t) => {
  const expected = bindZeros();
  assert.equal(expected["raft pipeline"], null);
  assert.equal(expected["balancer queueLimit"], null);
  assert.deepEqual(expected["raft batchDelay"], { batchDelay: 0 });

  const settings = [...protocolIndex.values()].flatMap(({ parameters }) => Object.values(parameters));
  const texts = settings.map(({ meaning }) => meaning);
  t.after(() => {
    for (const [i, setting] of settings.entries()) Object.assign(setting, { meaning: texts[i] });
  });
  for (const meaning of ["lorem ipsum", "0 means lorem ipsum"]) {
    for (const setting of settings) Object.assign(setting, { meaning });
    assert.deepEqual(bindZeros(), expected);
  }
});
