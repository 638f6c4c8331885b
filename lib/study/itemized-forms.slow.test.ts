/** Tests derived formulas, and the lists behind them, against the counts of a paper. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { relayTree, withLearners } from "../derive/protocols.fixture.ts";
import { formula, scenario, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import type { ClosedForm } from "../results/closed-forms.ts";
import { costly } from "../slow.fixture.ts";
import { closedFormsHtml, closedFormsLatex } from "../views/closed-forms.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 300, warmUp: 50 } as const;
const TREE = { rtt: "1 ms", payload: "4 kB", relays: 3, transport: "ideal" } as const;

const rowsOf = ({ items }: ClosedForm, title: RegExp): string[] =>
  (items?.sections ?? []).flatMap((one) =>
    title.test(one.title) ? one.rows.map((row) => `${row.label}: ${row.text}`) : [],
  );

test("a tree has two round trips and the work of its relays, at any size and number of relays", async () => {
  const result = await study(scenario(relayTree, { ...TREE, rate: 100 }))
    .sweep({ nodes: [7, 13, 25], bandwidth: ["1 Gbit/s", "10 Gbit/s"] })
    .compareWith("derived")
    .run(RUN);
  const [form, ...others] = result.closedForms;
  assert.deepEqual([others, form.approximate], [[], []]);
  assert.match(form.text, /^k_forward = ceil\(\(nodes - 1\) \/ relays\) - 1$/m);
  assert.match(form.text, /^commitLatency = 2 \* rtt \+ /m);
  assert.doesNotMatch(form.text, /log|sqrt/);
  assert.deepEqual(rowsOf(form, /^At other costs/).slice(0, 3), [
    "leader receives the request: payload / bandwidth + cpuReceive",
    "leader → relays: propose, the copy that the reply needs: rtt / 2 + ceil(relays / 2) * (payload + h) / bandwidth + cpuSend",
    "relay → leaves: forward, after all copies: rtt / 2 + k_forward * (payload + h) / bandwidth + cpuSend + cpuReceive",
  ]);
  assert.ok(
    rowsOf(form, /relay per write/).includes("in all, its CPU: (k_forward + 1) * (cpuSend + cpuReceive)"),
  );
  assert.match(String(form.items?.notes), /exact if relays divides nodes - 1/);
  // The sum comes first everywhere, and the list follows it.
  assert.match(String(result.closedForms), /commitLatency = .*Steps of a write:\n.*leader → relay/s);
  assert.match(
    closedFormsLatex(result),
    /\\end\{equation\}.*\\emph\{Steps of a write\}.*leader \$\\to\$ relay/s,
  );
  assert.match(
    closedFormsHtml(result, (_, __, text) => text),
    /commitLatency = .*<th[^>]*>Work of each leaf per write/s,
  );

  // With 101 nodes and 5 relays, a relay has 19 leaves, and a majority needs 3 groups.
  const far = await study(scenario(relayTree, { ...TREE, relays: 5, nodes: 101, rate: 1 }))
    .compareWith(formula("Printed", form.text))
    .run({ ...RUN, operations: 20, warmUp: 2, measure: ["commitLatency", "utilization"] });
  const copy = (4064 * 8) / 1e9;
  near(far.record({}, "commitLatency").prediction, 2e-3 + (1 + 3 + 19) * copy + 5 * 10e-6, 0.03);
  near(far.record({}, "utilization").prediction, 19 * copy, 0.03);
});

costly("the relays of PigPaxos cost exactly one more round trip", async () => {
  const { closedForms } = await study(
    scenario("pig-paxos", { rtt: "1 ms", payload: "4 kB", groups: 3, rate: 100 }),
  )
    .sweep({ nodes: [7, 13] })
    .compareWith("derived")
    .run(RUN);
  assert.match(closedForms[0].text, /^commitLatency = 2 \* rtt \+ .*\bgroups\b/m);
});

test("a role that small clusters lack has its load where it exists", async () => {
  const { rows } = await study(scenario(withLearners, { nodes: 5 })).perRequest({
    seed: 1,
    workers: 1,
    progress: false,
  });
  const predicted = (role: string, quantity: string): number =>
    Number(rows.find((row) => row.role === role && row.quantity === quantity)?.predicted);
  assert.deepEqual(
    [predicted("learner", "messages received"), predicted("learner", "bytes received")],
    [1, 1088],
  );
  near(predicted("system", "capacity"), 1 / 205e-6, 1e-6);
  const swept = await study(scenario(withLearners))
    .sweep({ nodes: [3, 5] })
    .compareWith("derived")
    .run(RUN);
  assert.equal(swept.closedForms.length, 1);
  near(swept.record({ nodes: 3 }, "utilization").prediction, 0.03, 0.01);
  near(swept.record({ nodes: 5 }, "utilization").prediction, 0.205, 0.01);
});

test("derive checks the formula that it prints, and --per-request has the same counts", async () => {
  const subject = study(scenario(relayTree, { nodes: 13, relays: 3, transport: "ideal" }));
  const options = { seed: 1, workers: 1, progress: false };
  const derived = await subject.derive(options);
  assert.match(derived.latency.write.critical.text, /^2R \+ /);
  assert.doesNotMatch(String(derived), /Not confirmed|δ/);
  assert.match(String(derived), /relay → leaves: forward.*k_forward = ⌈\(n − 1\)\/relays⌉ − 1/s);
  const { rows } = await subject.perRequest(options);
  const sent = rows.find(({ role, quantity }) => role === "relay" && quantity === "messages sent");
  assert.deepEqual([sent?.formula?.text, sent?.predicted], ["k_forward + 1", 4]);
});

test("a sweep of nodes, bandwidth, and rate has one set, and says which writes take another round trip", async () => {
  const { closedForms } = await study(scenario("zab", { testbed: "lan", payload: "8 kB" }))
    .sweep({ nodes: [3, 5], bandwidth: ["1 Gbit/s", "10 Gbit/s"], rate: [500, 1500] })
    .compareWith("derived")
    .run(RUN);
  assert.equal(closedForms.length, 1);
  assert.match(closedForms[0].text, /^f_follower = \(nodes - 1\) \/ nodes$/m);
  assert.deepEqual(
    closedForms[0].items?.sections.slice(0, 2).map(({ title, rows }) => [title, rows[0].text]),
    [
      ["Steps of a write that enters at the leader", "1 - f_follower"],
      ["Steps of a write that enters at the follower", "f_follower"],
    ],
  );
});

test("a stated quorum is a symbol, and one set covers all sizes", async () => {
  const { closedForms } = await study(
    scenario("multi-paxos", { quorum: 4, payload: "16 kB", transport: "ideal", rate: 100 }),
  )
    .sweep({ nodes: [5, 7] })
    .compareWith("derived")
    .run(RUN);
  assert.deepEqual(
    closedForms.map(({ text }) => /\bquorum \* payload/.test(text)),
    [true],
  );
});

costly("the header has the size of the protocol's own messages, and the list defines it", async () => {
  const { closedForms } = await study(scenario("pbft", { rate: 50 }))
    .compareWith("derived")
    .run(RUN);
  const [form] = closedForms;
  const constants = form.items?.counts.map(({ text }) => text).filter((text) => text.endsWith(" B"));
  assert.deepEqual(
    [constants?.toSorted(), form.approximate],
    [["h = 100 B", "h_packet = 90 B", "s_id = 32 B"], []],
  );
  assert.ok(
    rowsOf(form, /^Work of the entry node /).includes("sends prePrepare: (nodes - 1) × (payload + h + s_id)"),
  );
});
