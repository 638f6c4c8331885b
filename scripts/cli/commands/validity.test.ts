import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { thorough } from "../../../lib/cases.fixture.ts";
import { scenario, study } from "../../../lib/index.ts";
import { costly, slow } from "../../../lib/slow.fixture.ts";
import { holdJson } from "../../tests/e2e/json-shapes.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-validity-"));
after(() => rmSync(folder, { recursive: true }));
process.env["PROTOLAB_BROWSER"] = "none";

const SETTINGS = { operations: 60, warmUp: 10, rate: "100/s", seed: 1 };
const RUN = { seed: 1, workers: 1, progress: false };

async function run(line: string): Promise<{ code: number; out: string; err: string }> {
  const terminal = recordingTerminal();
  const code = await runCli([...line.split(" "), "--workers", "1", "--quiet"], terminal);
  return { code, ...terminal.written };
}

slow("the command of a result prints the same JSON, in the documented shape", async () => {
  const over = { payload: { values: [1024, 262_144] } };
  for (const result of [
    await study(scenario("raft", SETTINGS)).whereItHolds({
      ...RUN,
      over,
      model: "rttPlusFsync",
      tolerance: 0.2,
      grid: 2,
    }),
    await study(scenario(["raft", "chain"], { ...SETTINGS, nodes: 4 })).crossover({ ...RUN, over }),
    await study(scenario("pig-paxos", { ...SETTINGS, measure: "utilization" }))
      .sweep({ nodes: [7, 9] })
      .best(
        { groups: [1, 4] },
        { ...RUN, model: "utilization=rate*cpuSend*max(groups,nodes/groups)", tolerance: 0.1 },
      ),
  ]) {
    const line = result.toCommand().replace("npx protolab ", "").replaceAll('"', "");
    const { out, err } = await run(`${line} --json`);
    assert.equal(err, "");
    assert.deepEqual(JSON.parse(out), JSON.parse(JSON.stringify(result)));
    holdJson(line.split(" ")[0], JSON.parse(out), 0);
  }
});

thorough("holds reads a model from a file and writes the map", async () => {
  const [file, chart] = ["model.ts", "map.svg"].map((name) => join(folder, name));
  writeFileSync(
    file,
    `import { models } from "protolab";\nexport const mine = { ...models.rttPlusFsync, id: "mine" };\n`,
  );
  const { out, err } = await run(
    `holds raft --over nodes=3,5 --model ${file} --tolerance 50% operations=60 warmUp=10 seed=1 --out ${chart}`,
  );
  assert.match(out, /^mine is within 50% of the simulated commit latency over the whole range/, err);
  assert.match(readFileSync(chart, "utf8"), /Where “Round trip \+ fsync” is within 50%/);
});

test("mistakes get one line", async () => {
  for (const [line, message] of [
    ["holds raft", /--over is missing/],
    ["holds raft --over nodes", /nodes needs a range/],
    ["holds raft --over rate rate=5/s", /rate must be either set or searched/],
    ["holds raft --over rate runs=3", /runs must be >= 5/],
    ["holds raft --over rate --model rttPlusFsinc", /did you mean rttPlusFsync/],
    ["crossover raft nodes=5 --over rate", /needs two different systems/],
  ] as const) {
    const { code, out, err } = await run(line);
    assert.deepEqual([code > 0, out, err.trim().split("\n").length], [true, "", 1], err);
    assert.match(err, message);
  }
});

costly("derive gives a setting only to the systems that have it", async () => {
  const { code, out, err } = await run("derive chain,pig-paxos nodes=5 groups=2 --per-request");
  assert.deepEqual([code, err], [0, ""]);
  assert.match(out, /Chain.*PigPaxos/s);
});
