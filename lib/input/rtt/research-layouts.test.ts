/** Tests the layouts in which research code stores round-trip times. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampleFiles } from "../sample-files.fixture.ts";
import { readRoundTrips } from "./round-trips.ts";

const write = sampleFiles();

/** Checks the round trips between three sites. */
function assertTrips(content: string, [a, b, c]: readonly string[]): void {
  const trips = readRoundTrips("test", write(content, "trips.conf"));
  assert.deepEqual(
    [trips.from(a, b), trips.from(a, c), trips.from(b, c)],
    [[0.183], [0.27], [0.239]],
    content,
  );
}

const SITES = ["oslo", "lima", "perth"];
const links = ([a, b, c]: readonly string[], gap: string, unit = ""): string =>
  [
    [a, b, 183],
    [a, c, 270],
    [b, c, 239],
  ]
    .map((cells) => `${cells.join(gap)}${unit}\n`)
    .join("");

test("triples without a header may have units, addresses, or numbers", () => {
  for (const sites of [SITES, ["10.0.0.1", "10.0.0.2", "10.0.0.3"], ["0", "1", "2"]])
    for (const unit of ["", "ms", " ms"])
      for (const gap of [" ", ","]) assertTrips(links(sites, gap, unit), sites);
  for (const first of ["src dst rtt", "oslo oslo 0"])
    assertTrips(`${first}\n${links(SITES, " ", "ms")}`, SITES);
});

test("a table of links may name its columns in other ways", () => {
  for (const header of ["sending_region,receiving_region,avgrtt", "region,peer,rttavg", "dc,other,latencyms"])
    assertTrips(`${header}\n${links(SITES, ",")}`, SITES);
  assertTrips(`from,to,minrtt,avgrtt\n${links(SITES, ",").replace(/,(?=\d)/g, ",1,")}`, SITES);
});

test("the sites of a matrix without names are numbered from 1", () => {
  for (const own of [0, 1.2]) {
    const rows = [`${own},183,270`, `183,${own},239`, `270,239,${own}`];
    const plain = rows.join("\n");
    const inCode = rows.map((row) => `  {${row}},`).join("\n");
    for (const content of [plain, plain.replaceAll(",", " "), `[[${rows.join("],[")}]]`, inCode])
      assertTrips(content, ["1", "2", "3"]);
  }
  const rows = "0,183,270\n183,0,239\n270,239,0";
  assertTrips(`0,1,2\n${rows}`, ["0", "1", "2"]);
  const inUs = rows.replace(/\d{3}/g, "$&000");
  for (const content of [rows.replace(/\b0/g, "NaN"), rows.replace(/.+/g, "[$&],"), `# in us\n${inUs}`])
    assertTrips(content, ["1", "2", "3"]);
  assert.throws(() => assertTrips(inUs, SITES), /matrix needs a unit/);
  assert.throws(() => assertTrips("9.5,2,3\n4,8.5,6\n7,1,9.5", SITES), /columns must be from, to, rtt_ms/);
});

test("a matrix may have rows for only some of its sites", () => {
  const sites = ["eu-north-1", "sa-east-1", "ap-south-2", "us-east-2", "us-west-2"];
  assertTrips(`,${sites}\n${sites[0]},1,183,270,90,140\n${sites[1]},183,1,239,120,170`, sites);
});
