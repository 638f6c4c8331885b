/** Tests that derived counts hold far beyond a sweep, and at other values of the settings that change them. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { closedForms as groupsOf } from "../analyses/derive/closed/closed-forms.ts";
import { collecting, fixedBackup, lawless } from "../derive/protocols.fixture.ts";
import { formula, scenario, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import type { ScenarioSettings } from "../scenario/scenario.ts";
import { costly } from "../slow.fixture.ts";

const RUN = {
  seed: 1,
  workers: 1,
  progress: false,
  histories: false,
  runs: 3,
  operations: 200,
  warmUp: 20,
} as const;
const MACHINES = { rtt: "1 ms", cpuReceive: "20 us", cpuSend: "10 us", rate: 0.5 };
const WHOLE = { integer: true, min: 1 };

/** Derives at 5 and 7 nodes, and returns the text after testing its latency at some other settings. */
async function derived(
  protocol: ReturnType<typeof collecting>,
  settings: ScenarioSettings,
  others: readonly ScenarioSettings[],
): Promise<string> {
  const at = (more: ScenarioSettings) => study(scenario(protocol, { ...MACHINES, ...settings, ...more }));
  const { closedForms } = await at({})
    .sweep({ nodes: [5, 7] })
    .compareWith("derived")
    .run(RUN);
  const [{ text, approximate }] = closedForms;
  assert.deepEqual(approximate, [], text);
  for (const other of others) {
    const result = await at(other).compareWith(formula("Printed", text)).run(RUN);
    const { prediction, estimate } = result.record({}, "commitLatency");
    near(prediction, estimate, 0.02);
  }
  return text;
}

costly("an early copy on a shared link ends before the last one", async () => {
  const stripes = collecting("pieces", { ...WHOLE, default: 2 }, (needed) => ({ needed, part: 1 / needed }));
  const text = await derived(stripes, { payload: "50 kB" }, [{ nodes: 28 }, { nodes: 28, knob: 5 }]);
  assert.match(text, /^k_ahead = .*log\(\(2 \* nodes - 3\) \/ \(2 \* knob - 1\)\)/m);
});

costly("a percentage and a fraction of the nodes are symbols", async () => {
  const percent = collecting("percent", { ...WHOLE, max: 100, default: 75 }, (knob, followers) => ({
    needed: Math.ceil((knob * followers) / 100),
  }));
  const ofPercent = await derived(percent, { payload: "10 B" }, [{ nodes: 28, knob: 25 }]);
  assert.match(ofPercent, /= ceil\(knob \* \(nodes - 1\) \/ 100\)$/m);
  const fraction = collecting("fraction", { above: 0, max: 1, default: 0.5 }, (knob, followers) => ({
    needed: Math.ceil(knob * followers),
  }));
  const ofFraction = await derived(fraction, { payload: "10 B" }, [{ nodes: 28, knob: 1 }]);
  assert.match(ofFraction, /= ceil\(knob \* \(nodes - 1\)\)$/m);
});

test("a limit that no swept cluster reaches stays in the formula", async () => {
  const capped = collecting("peers", { ...WHOLE, default: 100 }, (knob, followers) => {
    const sent = Math.min(knob, followers);
    return { sent, needed: sent };
  });
  assert.match(
    await derived(capped, { payload: "10 B" }, [{ nodes: 28, knob: 3 }]),
    /min\(knob, nodes - 1\)/,
  );
});

costly("a duration that the code computes has a law, also beside a time that is a setting", async () => {
  const checks = collecting("checks", { ...WHOLE, default: 3 }, (knob, needed) => ({
    needed,
    seconds: knob * needed * 7e-6,
  }));
  for (const signTime of ["0 s", "100 us"])
    await derived(checks, { payload: "10 B", signTime }, [{ nodes: 28 }, { nodes: 7, knob: 9 }]);
});

test("a few users load the nodes at which they are, and the others less", async () => {
  const result = await study(scenario("abd", { transport: "ideal", payload: "100 B", think: 0 }))
    .sweep({ nodes: [5], users: [1, 7] })
    .compareWith("derived")
    .run(RUN);
  // The entry node handles 9 messages each way, and each other node 2. Two of seven users share a node.
  for (const [users, pairs] of [
    [1, 9],
    [7, 4],
  ]) {
    const [load, throughput] = ["utilization", "throughput"].map(
      (name) => result.record({ users }, name).prediction,
    );
    near(load, throughput * pairs * 10e-6, 0.01);
  }
});

costly("one user loads one node, even if some count has no law", async () => {
  const settings = { transport: "ideal", payload: "16 kB", rtt: "2 ms", think: 0, users: 1 };
  const result = await study(scenario("quorum-store", settings))
    .sweep({ nodes: [3, 9] })
    .compareWith("derived")
    .run(RUN);
  const [load, throughput] = ["utilization", "throughput"].map(
    (name) => result.record({ nodes: 9 }, name).prediction,
  );
  // The user's node sends eight copies over 1 Gbit/s.
  near(load, (throughput * 8 * 16e3) / 125e6, 0.02);
});

test("a cluster that is too small for a step still writes to disk", async () => {
  const result = await study(scenario("pig-paxos", { testbed: "zones", rate: 100 }))
    .sweep({ nodes: [4, 7] })
    .compareWith("derived")
    .run(RUN);
  assert.match(result.closedForms[0].text, /g_forward = /);
  for (const nodes of [4, 7]) {
    const { prediction, estimate } = result.record({ nodes }, "clientLatency");
    near(prediction, estimate, 0.03);
  }
});

costly("a batch grows beyond what its timer gathers as the CPU fills", async () => {
  const settings = { transport: "ideal", payload: "100 B", batchMax: 64, batchDelay: "0.2 ms", nodes: 7 };
  const result = await study(scenario("zab", settings))
    .sweep({ rate: [17_000, 60_000] })
    .compareWith("derived")
    .run({ ...RUN, operations: 4000, warmUp: 1000 });
  const { prediction, estimate } = result.record({ rate: 60_000 }, "utilization");
  near(prediction, estimate, 0.04);
});

/** Returns the rows of the lists of a system at three nodes. */
async function rowsOf(name: string): Promise<string[]> {
  const { closedForms } = await study(scenario(name, { nodes: 3, rate: 100, bandwidth: "100 Mbit/s" }))
    .compareWith("derived")
    .run(RUN);
  const { sections = [], counts = [] } = closedForms[0].items ?? {};
  return [
    ...sections.flatMap(({ title, rows }) => [title, ...rows.map(({ label, text }) => `${label}: ${text}`)]),
    ...counts.map(({ text }) => text),
  ];
}

test("each node of two-phase commit sends (n − 1)/n payloads per request, and waits for all votes", async () => {
  const rows = await rowsOf("two-phase-commit");
  assert.ok(rows.includes("Work of each node per write"));
  assert.ok(rows.includes("sends askVote: (nodes - 1) / nodes × (payload + headerBytes)"));
  assert.match(rows[2], /askVote, after all copies/);
});

test("the dependencies in the messages of EPaxos are fields, and no fractions of a header", async () => {
  const rows = await rowsOf("epaxos");
  assert.ok(rows.includes("sends commit: (nodes - 1) / nodes × (headerBytes + nodes * s_id)"));
  assert.ok(rows.includes("s_id = 4 B"));
});

test("a record's own header is one field, and adds no packets", async () => {
  const postgres = scenario("postgres", { bandwidth: "100 Mbit/s", rate: 1000 });
  const { rows, closedForms } = await study(postgres).compareWith("derived").run(RUN);
  assert.match(closedForms[0].text, /^s_id = 172 B$/m);
  // Two copies of 1,024 B have 30 B and 172 B of headers, in one packet with 90 B more.
  const load = rows[0].comparisons.find(({ measure }) => measure === "utilization");
  near(Number(load?.prediction), (1000 * 2 * 1316 * 8) / 1e8, 0.03);
});

costly(
  "the steps have the formula's symbols for the network's delay, and no delay per hop beside them",
  async () => {
    const { closedForms } = await study(scenario("two-phase-commit", { testbed: "lan", rate: 100 }))
      .sweep({ nodes: [3, 5] })
      .compareWith("derived")
      .run(RUN);
    const [{ text, items }] = closedForms;
    assert.match(text, /^clientLatency = pathDelay .* clientDelay$/m);
    assert.deepEqual(
      [...(items?.sections[0].rows ?? []), ...(items?.counts ?? [])].flatMap((row) =>
        /delay|rtt/i.test(row.text) ? `${row.label}: ${row.text}` : [],
      ),
      [
        "network's delay of askVote and castVote: pathDelay",
        "network's delay of request and reply: clientDelay",
      ],
    );
  },
);

test("a count without a law holds only for the settings at which it was traced", async () => {
  const result = await study(scenario(lawless, MACHINES))
    .sweep({ nodes: [8, 9], step: [1, 2] })
    .compareWith("derived")
    .run(RUN);
  assert.equal(result.closedForms.length, 2);
  for (const { point } of result.rows) {
    const { prediction, estimate } = result.record(point, "commitLatency");
    near(prediction, estimate, 0.02);
  }
});

test("exact demands cover untraced settings, although the latency has a count without a law", async () => {
  const swept = study(scenario(lawless, { ...MACHINES, nodes: 9 })).sweep({ step: [2, 3, 4] });
  const cases = swept
    .points()
    .map((point) => ({ point, system: swept.systemAt(point), workload: swept.workloadAt(point) }));
  const request = { traced: new Set([cases[0]]), taken: [], pause: async () => {}, labelOf: () => "" };
  const coveredFor = async (latencies: readonly string[]): Promise<number> =>
    (await groupsOf(cases, { ...request, latencies }))[0].cases.length;
  assert.deepEqual([await coveredFor([]), await coveredFor(["commitLatency"])], [3, 1]);
});

test("a fixed backup keeps its work, although a rare broadcast reaches all followers", async () => {
  const result = await study(scenario(fixedBackup, { ...MACHINES, rate: 200 }))
    .sweep({ nodes: [3, 5] })
    .compareWith("derived")
    .run(RUN);
  for (const nodes of [3, 5]) near(result.record({ nodes }, "utilization").prediction, 200 * 532e-6, 0.02);
});
