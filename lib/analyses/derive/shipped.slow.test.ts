/** Derives shipped protocols whose formulas need more than one broadcast and one queue. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { solved } from "../../derive/algebra/shorten.ts";
import type { Basis } from "../../derive/terms/basis.ts";
import { countedSituation } from "../../derive/terms/situation.ts";
import { screen } from "../../derive/trace/screening.ts";
import { subjectOf } from "../../derive/trace/subject.ts";
import { ANYWHERE, generalBasis } from "../../derive/waits/general-forms.ts";
import { withBatches } from "../../derive/waits/open-loop.ts";
import { idleErrorAt } from "../../derive/waits/validation.ts";
import { waitInputsOf } from "../../derive/waits/wait-inputs.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scenario } from "../../scenario/scenario.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

function basisOfShipped(name: string): Promise<Basis> {
  const one = study(scenario(name, { clients: "leader", keys: 1, transport: "ideal" }));
  const subject = subjectOf(one.systemAt({}), one.workloadAt({}), { seed: 2, pause: async () => {} });
  return generalBasis(screen(subject));
}

costly("ABD's idle latency holds whichever cost limits each of its two rounds", async (t) => {
  const { structure } = await basisOfShipped("abd");
  const { at } = structure.screened.subject;
  await t.test("the paths give the latency", () => {
    const changes = [{ cpuSend: 20e-6 }, { cpuSend: 15e-6, bandwidth: 25e-9 }, { cpuReceive: 20e-6 }];
    for (const nodes of [15, 31])
      for (const costs of changes) {
        const point = { ...at, shape: { nodes }, costs: { ...at.costs, ...costs } };
        const error = Number(idleErrorAt(structure, point));
        assert.ok(Math.abs(error) < 0.01, `${error} with ${nodes} nodes and ${JSON.stringify(costs)}`);
      }
  });
  await t.test(
    "a coordinator that is never idle receives the request, every tag, and a majority's replies",
    () => {
      const busy = structure.write.paths.filter((form) => form["delay"] === undefined);
      assert.deepEqual(
        busy.map((form) => [9, 40].map((nodes) => structure.finder.at(form["cpuReceive"], { nodes }))),
        [[1 + 8 + 5, 1 + 39 + 21]],
      );
    },
  );
});

costly("PigPaxos waits behind its relays too", async (t) => {
  const basis = await basisOfShipped("pig-paxos");
  const { structure } = basis;
  const { subject } = structure.screened;
  const { at } = subject;
  await t.test("a relay's burst is the work for its whole group", () => {
    const point = { ...at, shape: { nodes: 13, groups: 2 } };
    const values = solved(waitInputsOf(basis), countedSituation(subject, point, 1000).inputs);
    near(values["cpuBurst"], 6 * (at.costs["cpuSend"] + at.costs["cpuReceive"]));
    near(values["linkBurst"], (5 * (1024 + 64) + 64) * at.costs["bandwidth"]);
  });
  await t.test("the wait is not fitted where relays alone make the majority, and the path is shorter", () => {
    const isShorter = ({ nodes, groups }: Readonly<Record<string, number>>): boolean =>
      nodes === 5 && groups === 3;
    assert.ok(structure.sampled.some(isShorter));
    const probes = ANYWHERE.probes(basis, withBatches(basis, undefined));
    assert.ok(!probes.some(({ near }) => isShorter(near.point.shape)));
  });
});

costly("a derivation over TCP counts packet headers, and does not warn about them", async () => {
  const derived = await study(scenario("primary-backup", { bandwidth: "100 Mbit/s" })).derive({
    progress: false,
    workers: 1,
  });
  assert.deepEqual(derived.warnings, []);
  near(Number(derived.at.capacity), 12.5e6 / (2 * 1088 * (1 + 90 / 1448)));
  assert.match(String(derived), /k_full bytes on the wire [^;]* \(1\.062\)/);
});

costly("PigPaxos's model rejects so many groups that relays alone can make the majority", async () => {
  const derived = await study(scenario("pig-paxos")).derive({ seed: 1, progress: false, workers: 1 });
  const verdicts = async (nodes: number, groups: number): Promise<string> => {
    const one = study(scenario("pig-paxos", { nodes, groups })).compareWith(derived.model);
    const result = await one.run({ seed: 1, progress: false, workers: 1, warn() {} });
    return String(result.table());
  };
  assert.match(await verdicts(9, 4), /agrees/);
  await assert.rejects(verdicts(5, 3), /floor\(nodes \/ 2\) - groups .* must be >= 0/);
});

test("the predicted capacity of a full link counts packet headers", async () => {
  const { rows } = await study(scenario("raft", { bandwidth: "100 Mbit/s" })).perRequest({ progress: false });
  const capacity = rows.find(({ quantity }) => quantity === "capacity");
  near(Number(capacity?.predicted), 12.5e6 / (2 * 1088 * (1 + 90 / 1448)));
});
