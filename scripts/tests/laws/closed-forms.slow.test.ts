/** The law *one answer* for closed forms: in any mix of the usual setups, they give the simulation's latency and load. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../lib/cases.fixture.ts";
import { randomStreams } from "../../../lib/core/random/random.ts";
import { termOf } from "../../../lib/derive/algebra/read-term.ts";
import { termsIn, valueAt } from "../../../lib/derive/algebra/terms.ts";
import { scenario, study } from "../../../lib/index.ts";

const TOLERANCE = 0.15;
const SIZES = [3, 5];
const PLACES = [{ testbed: "lan" }, { testbed: "regions" }, { testbed: "zones" }, { transport: "tcp" }];
const BATCHES = [{ batchMax: 8, batchDelay: "1 ms" }, {}];

// The two seeds of the small size have batches across zones, and TCP.
for (const seed of sized([2, 3], [...Array(24).keys()])) {
  const random = randomStreams(seed).stream("setups");
  const pick = <Item>(items: readonly Item[]): Item => items[random.integer(items.length)];
  // Any four seeds in a row have every place, and both kinds of batches.
  const settings = {
    ...PLACES[seed % PLACES.length],
    ...BATCHES[(seed + Math.floor(seed / PLACES.length)) % BATCHES.length],
    payload: pick([8000, 12_000]),
    rate: pick([600, 1000]),
  };
  const system = pick(["raft", "multi-paxos"]);

  test(`${system} with ${JSON.stringify(settings)} has one right set of formulas, without a negative term`, async () => {
    const { rows, closedForms } = await study(scenario(system, settings))
      .sweep({ nodes: SIZES })
      .compareWith("derived")
      .run({ seed, runs: 5, operations: 1500, workers: 1, progress: false });
    const shown = String(closedForms);
    assert.equal(closedForms.length, 1, shown);
    const judged = rows.flatMap(({ comparisons }) => comparisons.filter(({ verdict }) => verdict !== null));
    assert.equal(judged.length, 2 * SIZES.length, shown);
    for (const { error } of judged) assert.ok(Math.abs(error ?? 1) <= TOLERANCE, shown);
    // A count depends only on the size, so its sign shows whatever the other symbols are.
    const rights = closedForms[0].text.split("\n").flatMap((line) => line.split(/ [=≈] /).slice(1));
    for (const right of rights.filter((text) => /cpu|rtt|payload/.test(text)))
      for (const nodes of SIZES) {
        // A batch has at least one request.
        const values = new Proxy(
          { nodes, meanBatch: 1.1 },
          { get: (known, name) => Reflect.get(known, name) ?? 0.1 },
        );
        for (const term of termsIn(termOf(right))) assert.ok(valueAt(term, values) >= 0, right);
      }
  });
}
