/** Generic uses of the public types. `npm run check` fails if one no longer compiles. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  extendProtocol,
  type MessageOf,
  type PointShape,
  type PointValue,
  type ScenarioDefinition,
  type Study,
  scenario,
  study,
} from "../../../lib/index.ts";

test("the study of a scenario fits the general type of a study", () => {
  const settings: Record<string, PointValue> = { nodes: 3 };
  const axes: Record<string, PointValue[]> = { rtt: ["1 ms"] };
  const plain: Study<PointShape> = study(scenario(String("raft"), settings)).sweep(axes);
  let changing = study(scenario("raft")).sweep({ rate: [100] });
  changing = changing.filter(({ rate }) => rate !== "none");
  changing = changing.resweep({ rate: [200] });
  changing = plain;
  assert.deepEqual(changing.points(), [{ rtt: 0.001 }]);
});

test("scenario takes one system, a list, or designs, with settings and faults as values or functions", () => {
  const definitions: ScenarioDefinition<object>[] = [
    scenario("raft", { nodes: 3, rtt: "1 ms", reads: "lease" }, ["crash node=leader at=5s"]),
    scenario(["raft", "zab"], { sites: ["Tokyo"], fsync: { p50: "1 ms", p99: "4 ms" } }),
    scenario({ leases: "raft reads=lease", five: { system: "raft", nodes: 5 } }),
    scenario<"raft">(
      "raft",
      ({ size }) => ({ nodes: size }),
      ({ size }) => [`crash node=${size - 1} at=5s`],
    ),
  ];
  assert.deepEqual(
    definitions.map(({ title }) => title),
    ["raft", "raft, zab", "leases, five", "raft"],
  );
});

test("extendProtocol takes settings, rules, state, sizes, and messages of its own, such as a commit", () => {
  const announcing = extendProtocol("multi-paxos", {
    name: "announcing",
    parameters: { least: { dimension: "one", default: 2, meaning: "votes" } },
    rules: { isQuorum: (voters, _members, { settings }) => voters.length >= settings.least + settings.alpha },
    state: () => ({ announced: 0 }),
    bytes: (_message: MessageOf<"multi-paxos"> | { kind: "commit"; slot: number }, _settings, base) => base(),
    messages: {
      accepted(node, _message, _from, context, base) {
        base();
        context.broadcast({ kind: "commit", slot: node.chosen });
      },
      commit(node, { slot }) {
        node.announced = slot;
      },
    },
  });
  const slower = extendProtocol("epaxos", {
    name: "slower-commits",
    messages: {
      commit(_node, { deps }, _from, context, base) {
        context.compute(1e-6 * deps.length);
        base();
      },
    },
  });
  const other = extendProtocol("zab", { name: "larger", bytes: (_message, _settings, base) => 2 * base() });
  assert.deepEqual(
    [scenario(announcing, { least: 3 }), scenario(slower), scenario(other)].map(({ title }) => title),
    ["announcing", "slower-commits", "larger"],
  );
});
