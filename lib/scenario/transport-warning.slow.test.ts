/** Tests the warning that a result depends on the ideal transport. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { costly } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { builtStudy } from "./built-study.fixture.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

const OPTIONS = { seed: 1, workers: 1, progress: false, runs: 5, operations: 1000, warmUp: 100 };

/** Runs a typed builder's network, unless the settings choose a transport. */
const run = (settings: ScenarioSettings, name = "raft") =>
  ("transport" in settings ? study(scenario(name, settings)) : builtStudy(name, settings)).run(OPTIONS);

/** Returns the settings that the warnings about the transport name. */
const named = async (settings: ScenarioSettings, name?: string): Promise<string[]> =>
  (await run(settings, name)).warnings.flatMap(
    ({ message }) => /\((\w+)\); set transport=tcp/.exec(message)?.[1] ?? [],
  );

const LARGE = { nodes: 5, rtt: "14ms", egress: "100Mbit/s", payload: "100KiB", rate: 6 };
const LONG = { nodes: 2, rtt: "150ms", payload: "1MiB", rate: 35 };

test("one warning names the part of TCP that would change the result", async () => {
  assert.deepEqual(await named(LARGE), ["linkSharing"]);
  assert.deepEqual(await named(LONG), ["tcpWindow"]);
  assert.deepEqual(await named({ rtt: "14ms", egress: "1Mbit/s", payload: "256B", rate: 175 }), ["framing"]);
});

test("there is no warning if TCP changes little, or if the user chose the links", async () => {
  assert.deepEqual(await named({}), []);
  assert.deepEqual(await named(LARGE, "chain"), []);
  for (const more of [{ quorum: 5 }, { transport: "ideal" }, { transport: "tcp" }])
    assert.deepEqual(await named({ ...LARGE, ...more }), [], JSON.stringify(more));
});

test("an overload names the TCP window", async () => {
  const { warnings } = await run({ ...LONG, transport: "tcp" });
  assert.match(String(warnings.find(({ kind }) => kind === "overload")?.message), /TCP window of node 0/);
});

costly("searches and paired comparisons also run the trials", async () => {
  const options = { seed: 1, workers: 1, progress: false };
  const large = builtStudy("raft", LARGE);
  const results = [
    await large.size({ nodes: [5, 7] }, { ...options, meet: "commitLatency < 1 s", effort: 0.01 }),
    await large.difference({ five: { nodes: 5 }, seven: { nodes: 7 } }, { ...options, operations: 100 }),
  ];
  for (const { warnings } of results) assert.ok(warnings.some(({ code }) => code === "ideal-transport"));
});
