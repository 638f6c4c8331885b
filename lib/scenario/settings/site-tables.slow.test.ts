import assert from "node:assert/strict";
import { test } from "node:test";
import { meanOf } from "../../core/distributions.ts";
import { sampleFiles } from "../../input/sample-files.fixture.ts";
import { study } from "../../study/study.ts";
import { scenario } from "../scenario.ts";

const write = sampleFiles();

test("place needs no round trips of a site that gets neither nodes nor clients", async () => {
  const rttMatrix = write("from,to,rtt_ms\na,b,10\na,c,20\nb,c,25\na,d,30\nb,d,35\nc,d,15\na,e,90\n");
  const settings = { nodes: 3, rttMatrix, clients: "a", transport: "ideal" };
  const place = (sites: object, options: object) =>
    study(scenario("raft", { ...settings, ...sites })).place({ top: 1, ...options });
  for (const result of [await place({ sites: "a,b,c,d" }, {}), await place({}, { exclude: "e" })])
    assert.match(result.headline, /^raft: a \(leader\), b, .* mean is 10 ms/);
  await assert.rejects(place({}, { exclude: "e", require: "e" }), /e is both required and excluded/);
  await assert.rejects(place({}, {}), /round trip between "b" and "e" is missing/);
});

test("place refuses a table with too many sites before it searches", async () => {
  const rttMatrix = write(
    `from,to,rtt_ms\n${Array.from({ length: 600 }, (_, i) => `hub,s${i},10\n`).join("")}`,
  );
  await assert.rejects(
    study(scenario("raft", { rttMatrix })).place({}),
    /sites must name <= 500 candidates, got 601/,
  );
});

test("a sentence with quotes below a Markdown table is skipped", () => {
  const rttMatrix = write(
    '| RTT (ms) | Oslo | Lima |\n| --- | --- | --- |\n| Oslo | | 183 |\n| Lima | 183 | |\n\nFrom "ping" in March.\n',
  );
  const { oneWay } = scenario("raft", { rttMatrix, place: "Oslo=1,Lima=2", within: "1 ms" }).system().network;
  assert.equal(2 * meanOf(oneWay[0][1]), 0.183);
});
