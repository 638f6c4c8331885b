/** Tests that RTT files in common layouts are either read correctly or rejected with a helpful error. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { distributionFrom } from "../../core/distributions.ts";
import type { NetworkSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { network, type RttMatrixOptions } from "./matrix.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-rtt-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const THREE = { Bergen: 1, Quito: 1, Hobart: 1 };

function networkOf(
  content: string | Uint8Array,
  options: Partial<RttMatrixOptions> = {},
  name = "rtt.csv",
): NetworkSpec {
  const path = join(folder, name);
  writeFileSync(path, content);
  return network.fromRttMatrix(path, { place: THREE, ...options });
}

/** Returns the round-trip time of each pair of sites in milliseconds, and checks that it is symmetric. */
function trips(spec: NetworkSpec): number[] {
  const ms = (i: number, j: number): number =>
    Math.round(2e6 * distributionFrom(spec.oneWay[i][j]).mean) / 1000;
  const pairs = spec.sites.flatMap((_, i) => spec.sites.slice(i + 1).map((_, j) => [i, i + 1 + j] as const));
  for (const [i, j] of pairs) assert.equal(ms(i, j), ms(j, i));
  return pairs.map(([i, j]) => ms(i, j));
}

function refused(
  content: string | Uint8Array,
  message: string,
  options: Partial<RttMatrixOptions> = {},
): void {
  const path = join(folder, "rtt.csv");
  assert.throws(() => networkOf(content, options), { message: message.replaceAll("FILE", path) });
}

const ROWS = "Bergen,Quito,190\nBergen,Hobart,310\nQuito,Hobart,260\n";
const TABLE = `from,to,rtt_ms\n${ROWS}`;
const GERMAN = "from;to;rtt_ms\nBergen;Quito;190,5\nBergen;Hobart;310,25\nQuito;Hobart;260,75\n";
const bigEndian = (text: string): Buffer => Buffer.from(`\ufeff${text}`, "utf16le").swap16();

/** Test files, with their expected round-trip times if those differ from the default. */
const FILES: readonly (readonly [what: string, content: string | Uint8Array, right?: readonly number[]])[] = [
  ["a plain table", TABLE],
  ["carriage returns", TABLE.replaceAll("\n", "\r\n")],
  ["a byte order mark", `\ufeff${TABLE}`],
  ["UTF-16 as a spreadsheet saves it", Buffer.from(`\ufeff${TABLE.replaceAll(",", "\t")}`, "utf16le")],
  ["big-endian UTF-16", bigEndian(TABLE)],
  ["no newline at the end", TABLE.trimEnd()],
  ["tabs", TABLE.replaceAll(",", "\t")],
  ["semicolons and decimal commas", `\ufeff${GERMAN}`, [190.5, 310.25, 260.75]],
  ["a sep= line from a spreadsheet", `sep=;\r\n${GERMAN}`, [190.5, 310.25, 260.75]],
  ["decimal commas in quotes", TABLE.replace("190", '"190,5"'), [190.5, 310, 260]],
  ["spaces after commas, an empty last line", `${TABLE.replaceAll(",", ", ")}\n`],
  ["empty rows and empty columns", `\n${TABLE.replaceAll("\n", ",,\n\n,,,,\n")}`],
  ["a title above the header", `Round trips, October 2026\n\n${TABLE}`],
  ["a comment below the table", `${TABLE}\nmeasured by hand\n`],
  ["a total below the table", `${TABLE}Total,,760\n`],
  ["units below the header", TABLE.replace("rtt_ms", "rtt\n,,us"), [0.19, 0.31, 0.26]],
  ["full-width digits", TABLE.replace("190", "\uff11\uff19\uff10")],
  ["capitals", TABLE.replace("from,to,rtt_ms", "From,TO,RTT_MS")],
  ["other names", TABLE.replace("from,to,rtt_ms", "src,dst,latency_ms")],
  ["a unit in brackets", TABLE.replace("from,to,rtt_ms", "From,To,Latency (MS)")],
  ["regions", TABLE.replace("from,to,rtt_ms", "region_from,region_to,latency_ms")],
  ["regions the other way", TABLE.replace("from,to,rtt_ms", "sourceRegion,destinationRegion,avgLatencyMs")],
  ["microseconds", TABLE.replace("rtt_ms", "rtt [us]"), [0.19, 0.31, 0.26]],
  ["seconds", TABLE.replace("rtt_ms", "latency in seconds").replaceAll(/(\d+)\n/g, "0.$1\n")],
  ["units in the cells", TABLE.replace("rtt_ms", "ping").replace("190", "0.19 s").replace("310", "310ms")],
  ["one-way delays", TABLE.replace("rtt_ms", "one_way_ms"), [380, 620, 520]],
  [
    "means beside other statistics",
    TABLE.replace("rtt_ms", "rtt_avg_ms,rtt_max_ms").replaceAll(/(\d+)\n/g, "$1,999\n"),
  ],
  ["no header", ROWS],
  ["a unit in a comment", `# round trips in us\n${TABLE.replace("rtt_ms", "rtt")}`, [0.19, 0.31, 0.26]],
  ["a title with US regions", `Round trips in US regions\n${TABLE.replace("rtt_ms", "rtt")}`],
  [
    "two cities and a bandwidth",
    TABLE.replace("from,to,rtt_ms", "city1,city2,milliseconds,Mbits/sec").replaceAll(/(\d+)\n/g, "$1,900\n"),
  ],
  [
    "codes beside names",
    "from_code,from_name,to_code,to_name,ping_ms\nbgo,Bergen,uio,Quito,190\nbgo,Bergen,hba,Hobart,310\nuio,Quito,hba,Hobart,260\n",
  ],
  [
    "medians beside high quantiles",
    TABLE.replace("rtt_ms", "p50_ms,p99_ms").replaceAll(/(\d+)\n/g, "$1,999\n"),
  ],
  ["names in other capitals", TABLE.replace("Quito,Hobart", "QUITO,hobart")],
  ["a table that begins in the third column", `,,${TABLE.trim().replaceAll("\n", "\n,,")}`],
  [
    "Markdown",
    `| ${TABLE.trim().replaceAll(",", " | ").replaceAll("\n", " |\n| ")} |`.replace(
      "\n",
      "\n|---|---|---:|\n",
    ),
  ],
  ["a missing value for a site without nodes", `${TABLE}Bergen,Lagos,n/a\n`],
  ["repeated measurements", `${TABLE}Bergen,Quito,200\nBergen,Quito,210\n`, [200, 310, 260]],
  ["both directions", `${TABLE}Quito,Bergen,200\n`, [195, 310, 260]],
  ["a matrix", ",Bergen,Quito,Hobart\nBergen,0.4,189.5,311\nQuito,190.5,0.6,261\nHobart,309,259,0.5\n"],
  [
    "a matrix with dashes",
    "From/To,Bergen,Quito,Hobart\nBergen,—,190,310\nQuito,190,–,260\nHobart,310,260,-\n",
  ],
  [
    "a matrix with capitals above and a column of countries",
    ",BERGEN,QUITO,HOBART,country\nBergen,0,190,310,Norway\nQuito,190,0,260,Ecuador\nHobart,310,260,0,Australia\n",
  ],
  ["an upper triangular matrix", ",Bergen,Quito,Hobart\nBergen,,190,310\nQuito,,,260\nHobart,,,\n"],
  ["a lower triangular matrix", ",Bergen,Quito,Hobart\nBergen\nQuito,190\nHobart,310,260\n"],
  [
    "a matrix without a corner",
    "Bergen\tQuito\tHobart\nBergen\t0\t190\t310\nQuito\t190\t0\t260\nHobart\t310\t260\t0\n",
  ],
  [
    "a matrix that states its unit",
    "Latency (us);;;\n;Bergen;Quito;Hobart\nBergen;;190,5;310,5\nQuito;;;260,5\n",
    [0.191, 0.311, 0.261],
  ],
  [
    "a matrix with the unit in its corner",
    "latency_ms,Bergen,Quito,Hobart\nBergen,0,190,310\nQuito,190,0,260\nHobart,310,260,0\n",
  ],
  [
    "a matrix in Markdown with bold names",
    "| Average (ms) | Bergen | [Quito](https://example.org) | `Hobart` |\n| --- | :-: | :-: | :-: |\n| **Bergen** | | 190 | 310 |\n| **Quito** | 190 | | **260** |\n| **Hobart** | 310 | 260 | |\n",
  ],
  ["a square matrix without row names", "Bergen,Quito,Hobart\n0,190,310\n190,0,260\n310,260,0\n"],
  ["an upper triangle without row names", "Bergen,Quito,Hobart\n,190,310\n,,260\n,,\n"],
  ["a lower triangle without row names", "Bergen;Quito;Hobart\n;;\n190;;\n310;260;\n"],
  [
    "a matrix with numbers and countries before the names, and means after them",
    "#,Country,City,Bergen,Quito,Hobart,Mean\n1,NO,Bergen,0,190,310,250\n2,EC,Quito,190,0,260,225\n3,AU,Hobart,310,260,0,285\n",
  ],
  [
    "a matrix with a merged cell at its left",
    ",,To,,\n,,Bergen,Quito,Hobart\nFrom,Bergen,,190,310\n,Quito,190,,260\n,Hobart,310,260,\n",
  ],
  [
    "a matrix whose rows have longer names",
    "To \\ From\tBergen\tQuito\tHobart\nNorway (Bergen)\t0\t190\t310\nEcuador (Quito)\t190\t0\t260\nTasmania (Hobart)\t310\t260\t0\n",
  ],
  [
    "a matrix in Markdown below a text",
    "# Latency\n\nMeasured in May.\n\n| From | Bergen | Quito | Hobart |\n|:--|--:|--:|--:|\n| Bergen | - | 190 ms | 310 ms |\n| Quito | 190 ms | - | 260 ms |\n| Hobart | 310 ms | 260 ms | - |\n\nSee the wiki.\n",
  ],
  [
    "a matrix of one-way delays",
    "one-way delay (ms),Bergen,Quito,Hobart\nBergen,0,95,155\nQuito,95,0,130\nHobart,155,130,0\n",
  ],
  ["a matrix with a row of units", ",Bergen,Quito,Hobart\n,s,s,s\nBergen,,0.19,0.31\nQuito,,,0.26\n"],
  [
    "both sites in one column",
    "route,rtt_ms\nBergen -> Quito,190\nBergen -> Hobart,310\nQuito -> Hobart,260\n",
  ],
  [
    "both sites in one column after the time",
    "rtt_ms,route\n190,Bergen - Quito\n310,Bergen – Hobart\n260,Quito/Hobart\n",
  ],
  ["a matrix with the names at its right", "Bergen,Quito,Hobart\n,190,310,Bergen\n,,260,Quito\n,,,Hobart\n"],
  ["both sites in one JSON key", '{"Bergen-Quito": 190, "Bergen-Hobart": 310, "Quito-Hobart": 260}'],
  ["concatenated tables", `${TABLE}from,to,rtt_ms\nHobart,Quito,260\n`],
  [
    "JSON Lines",
    '{"from": "Bergen", "to": "Quito", "rtt_ms": 190}\n{"from": "Bergen", "to": "Hobart", "rtt_ms": 310}\n{"from": "Quito", "to": "Hobart", "rtt_ms": 260}\n',
  ],
  [
    "JSON with a list per site",
    '{"Bergen": [{"to": "Quito", "ms": 190}, {"to": "Hobart", "ms": 310}], "Quito": [{"to": "Hobart", "ms": 260}]}',
  ],
  [
    "JSON with sites nested in records",
    '[{"name": "Bergen", "rtt": {"Quito": 190, "Hobart": 310}}, {"name": "Quito", "rtt": {"Bergen": 190, "Hobart": 260}}]',
  ],
  [
    "nested JSON",
    '{"data": {"Bergen": {"Quito": 190, "Hobart": 310}, "Quito": {"Bergen": 190, "Hobart": 260}}}',
  ],
  [
    "JSON with its unit",
    '{"unit": "s", "rtts": {"Bergen": {"Quito": 0.19, "Hobart": 0.31}, "Quito": {"Hobart": 0.26}}}',
  ],
  [
    "JSON with statistics",
    '{"Bergen": {"Quito": {"p99": 900, "avg": 190}, "Hobart": {"p99": 900, "avg": 310}}, "Quito": {"Hobart": {"p99": 900, "avg": 260}}}',
  ],
  [
    "JSON records",
    '[{"from": "Bergen", "to": "Quito", "rtt_ms": 190}, {"from": "Bergen", "to": "Hobart", "rtt_ms": 310}, {"from": "Quito", "to": "Hobart", "rtt_ms": 260}]',
  ],
  [
    "JSON lists",
    '{"places": ["Bergen", "Quito", "Hobart"], "rtt": [[0, 190, 310], [190, 0, 260], [310, 260, 0]]}',
  ],
];

slow("round-trip times are read from files written by programs, by spreadsheets, and by hand", () => {
  for (const [what, content, right] of FILES)
    assert.deepEqual(trips(networkOf(content)), right ?? [190, 310, 260], what);
  assert.deepEqual(trips(networkOf(TABLE, {}, "RTT.CSV")), [190, 310, 260]);
});

test("numbered sites and US regions are recognized as matrix columns", () => {
  for (const names of [
    ["Dallas 1", "Dallas 2", "Dallas 3"],
    ["DC1", "DC2", "DC3"],
    ["us-east-1", "us-west-2", "eu-west-1"],
    ["East US", "West US 2", "West Europe"],
    ["A", "B", "C"],
    ["a1", "b2", "c3"],
  ]) {
    const [a, b, c] = names;
    const place = { [a]: 1, [b]: 1, [c]: 1 };
    const corners = ["", "RTT (ms)", "from/to"];
    for (const corner of corners) {
      const matrix = `${corner},${a},${b},${c}\n${a},0,60,85\n${b},60,0,140\n${c},85,140,0\n`;
      assert.deepEqual(trips(networkOf(matrix, { place })), [60, 85, 140], matrix);
    }
    const square = `${a},${b},${c}\n0,60,85\n60,0,140\n85,140,0\n`;
    assert.deepEqual(trips(networkOf(square, { place })), [60, 85, 140], square);
  }
});

test("zone measurements are required only for sites with several nodes", () => {
  const zones = join(folder, "zones.csv");
  writeFileSync(zones, "region,from,to,rtt_ms\nbergen,a,b,0.5\n");
  const spec = networkOf(TABLE, { place: { Bergen: 2, Quito: 1, Hobart: 1 }, within: zones });
  assert.equal(distributionFrom(spec.oneWay[0][0]).mean, 0.00025);
  assert.throws(() => networkOf(TABLE, { place: { Bergen: 1, Quito: 2, Hobart: 1 }, within: zones }), {
    message: `${zones}: round trip between zones of "Quito" is missing`,
  });
});

slow("errors truncate very wide rows", () => {
  const names = Array.from({ length: 300 }, (_, i) => `column ${i}`);
  assert.throws(
    () => networkOf(`${names}\n${names.map(() => "x")}\n`),
    ({ message }: Error) => message.length < 500,
  );
});

test("notes list exactly the assumptions that were made", () => {
  assert.equal(networkOf(TABLE).notes, undefined);
  assert.deepEqual(networkOf(GERMAN).notes, ["columns separated by semicolons", "decimal commas"]);
  assert.deepEqual(networkOf(TABLE.replace("rtt_ms", "ping")).notes, [
    'round-trip times from column "ping"',
    "times in ms",
  ]);
});

test("a site's entry to itself is used for nodes that share the site", () => {
  const spec = networkOf("from,to,rtt_ms\nBergen,Bergen,8\nBergen,Quito,190\n", {
    place: { Bergen: 2, Quito: 1 },
  });
  assert.equal(distributionFrom(spec.oneWay[0][0]).mean, 0.004);
  assert.equal(distributionFrom(spec.oneWay[1][1]).mean, 0);
});

test("names with commas and accents match regardless of Unicode normalization", () => {
  const file = 'from,to,rtt_ms\n"Washington, D.C.",Sa\u0303o  Paulo,120\n';
  const spec = networkOf(file, { place: { "Washington, D.C.": 1, "S\u00e3o Paulo": 1 } });
  assert.deepEqual([spec.sites, trips(spec)], [["Washington, D.C.", "S\u00e3o Paulo"], [120]]);
});

test("measurements of a pair that differ by more than 20% are averaged and noted", () => {
  const spec = networkOf("from,to,rtt_ms\nA,B,1\nB,A,100\nA,C,100\nC,A,120\nB,C,5\n", {
    place: { A: 1, B: 1, C: 1 },
  });
  assert.deepEqual(trips(spec), [50.5, 110, 5]);
  assert.deepEqual(spec.notes, [
    "averaged round-trip times that differ by more than 20%: A to B 1 ms and 100 ms",
  ]);
});

const dated = (...dates: readonly string[]): string =>
  `window_end,from,to,rtt_ms\n${dates.map((date, i) => `"${date}",A,B,${i + 1}00\n`).join("")}`;
const AB = { place: { A: 1, B: 1 } };

test("the latest window is chosen by date, in any date format", () => {
  const latest = (...dates: readonly string[]): number[] => trips(networkOf(dated(...dates), AB));
  assert.deepEqual(latest("9/30/2026", "10/31/2026"), [200]);
  assert.deepEqual(latest("31.10.2026", "30.09.2026"), [100]);
  assert.deepEqual(latest("31/10/26", "30/09/26"), [100]);
  assert.deepEqual(latest("Sep 30, 2026", "31 October 2026", "1. März 2026"), [200]);
  assert.deepEqual(latest("2026-10-01T09:00:00Z", "2026-10-01T11:00:00Z"), [200]);
  assert.deepEqual(latest("9/30/2026 9:00 PM", "9/30/2026 10:00 AM"), [100]);
  assert.deepEqual(latest("46295", "46326", "9999"), [200]);
  assert.deepEqual(latest("2026-Q4", "2026-Q3"), [100]);
  // The latest date is the same whether the day or the month comes first.
  assert.deepEqual(latest("1/2/2026", "3/4/2026"), [200]);
  refused(
    dated("1/12/2026", "2/11/2026"),
    'FILE:1: column "window_end" could be day first or month first, so the latest date is "2/11/2026" or "1/12/2026"; choose one with the window option',
    AB,
  );
  assert.deepEqual(trips(networkOf(dated("1/12/2026", "2/11/2026"), { ...AB, window: "1/12/2026" })), [100]);
  refused(
    dated("spring", "autumn"),
    'FILE:1: column "window_end" must be dates, got "spring", "autumn"; choose one with the window option',
    AB,
  );
});

slow("the bundled region file gives the same network after a spreadsheet reformats it", () => {
  const shipped = readFileSync("data/rtt/ibm-cloud-regions-2026.csv", "utf8");
  const place = { Frankfurt: 1, Tokyo: 1, "Sao Paulo": 1 };
  const right = networkOf(shipped, { place });
  const [american, german, british] = ["$2/$3/$1", "$3.$2.$1", "$3/$2/$1"].map((order) =>
    // A spreadsheet treats comments as cells and quotes those that contain quotes or separators.
    shipped
      .replaceAll(/^(\d{4})-(\d\d)-(\d\d)/gm, order)
      .replace(/^# source.*$/m, (line) => `"${line.replaceAll('"', '""')}",,,`)
      .replaceAll("\n", "\r\n"),
  );
  assert.deepEqual(networkOf(american, { place }), right);
  assert.deepEqual(networkOf(british, { place }), right);
  const { notes, ...same } = networkOf(german.replaceAll(",", ";"), { place });
  assert.deepEqual([same, notes], [right, ["columns separated by semicolons"]]);
  const july = { place, window: "2026-07-19" };
  assert.deepEqual(networkOf(american, july), networkOf(shipped, july));
});

test("ambiguous numbers and columns are rejected with advice", () => {
  refused(
    GERMAN.replace("190,5", "1.190").replace("310,25", "310").replace("260,75", "260"),
    'FILE:2: column "rtt_ms" may mean 1190 or 1.190, got "1.190"; append ",0" to this number if the period separates thousands, or "0" if it is a decimal mark',
  );
  refused(
    TABLE.replace("190", '"1,190"'),
    'FILE:2: column "rtt_ms" may mean 1190 or 1.190, got "1,190"; append ".0" to this number if the comma separates thousands, or "0" if it is a decimal mark',
  );
  refused(
    GERMAN.replace("310,25", "310.25"),
    'FILE:3: column "rtt_ms" must have one decimal mark, got "310.25" after "190,5" on line 2',
  );
  refused(
    TABLE.replace("rtt_ms", "latency_tcp_ms,latency_icmp_ms"),
    'FILE:1: exactly one column must hold the round-trip time, got "latency_tcp_ms" or "latency_icmp_ms"; remove the others',
  );
  // Other cells in the table resolve the ambiguity.
  assert.deepEqual(trips(networkOf(GERMAN.replace("190,5", "1.190"))), [1190, 310.25, 260.75]);
});

test("invalid files are rejected with a line number", () => {
  refused(new Uint8Array(), "FILE:1: file must not be empty, got 0 bytes");
  refused(
    Buffer.from("PK\u0003\u0004"),
    "FILE: file must be text, got an Excel, OpenDocument or zip file: save the sheet as CSV",
  );
  refused(
    Buffer.from("from,to,rtt_ms\nS\u00e3o Paulo,Quito,1\n", "latin1"),
    'FILE:2: file must be UTF-8, got "S\ufffdo Paulo,Quito,1"; save it as "CSV UTF-8"',
  );
  const matrix = (corner: string): string => `${corner},A,B\nA,0,100\nB,100,0\n`;
  refused(matrix("km"), 'FILE:1: matrix must hold round-trip times, got "km"', AB);
  refused(
    `${matrix("Mean (ms)")}\n${matrix("Maximum (ms)")}`,
    'FILE:5: file must have one matrix, got a second one ("Maximum (ms)"); keep one',
    AB,
  );
  refused("# only\n", "FILE:2: table must have rows, got none");
  refused("from,to,rtt_ms\n", "FILE:2: table must have at least 1 row, got none");
  refused("from,to,rtt_ms,to\nA,B,1,2\n", 'FILE:1: column "to" must occur once, got it twice');
  refused(
    "place,country,height\nQuito,Ecuador,2850\n",
    'FILE:1: columns must be from, to, rtt_ms, or a matrix of sites, got "place", "country", "height"; a line looks like Oslo,Lima,183',
  );
  const head = "from,to,rtt_ms\n";
  refused(`${head}A,B,0,5\n`, "FILE:2: row must have 3 fields, got 4 (a decimal comma?)", AB);
  refused(`${head}A,B,-1\n`, 'FILE:2: column "rtt_ms" must be a number >= 0, got "-1"', AB);
  refused(`${head}A,B,fast\n`, 'FILE:2: column "rtt_ms" must be a number >= 0, got "fast"', AB);
  refused(`${head}A,B,1e999\n`, 'FILE:2: column "rtt_ms" must be a number >= 0, got "1e999"', AB);
  refused(`${head}A,B,1\n,A,1\n`, 'FILE:3: column "from" must be a site name, got ""', AB);
  refused(`${head}A,B,1\nA,"B,1\n`, "FILE:3: quote must be closed before the end of the file", AB);
  refused(`${head}A,"B"x,1\n`, "FILE:2: a closing quote must be at the end of its field", AB);
  refused(`${head}A,C,1\nB,C,1\n`, 'FILE: round trip between "A" and "B" is missing', AB);
  refused(`${head}A,B,\n`, 'FILE: round trip between "A" and "B" is missing (line 2: "")', AB);
  refused(`${head}A,B,n/a\n`, 'FILE: round trip between "A" and "B" is missing (line 2: "n/a")', AB);
  refused('{"A": {"B": 1,}}', "FILE:1: must be JSON (Expected double-quoted property name)", AB);
});

thorough("a file of 500 sites is read in a few seconds of CPU time", () => {
  const names = Array.from({ length: 500 }, (_, i) => `place ${i}`);
  const rows = names.flatMap((from, i) => names.map((to, j) => `${from},${to},${Math.abs(i - j) + 0.5}`));
  const place = Object.fromEntries(names.map((name) => [name, 1]));
  const start = process.cpuUsage();
  const spec = networkOf(`from,to,rtt_ms\n${rows.join("\n")}\n`, { place });
  // This normally takes two seconds. The limit allows for parallel garbage collection, which counts on every
  // core.
  assert.ok(process.cpuUsage(start).user < 8e6);
  assert.equal(distributionFrom(spec.oneWay[3][499]).mean, 0.4965 / 2);
  assert.equal(spec.notes, undefined);
});

slow("a study's provenance includes the notes on its network file", async () => {
  const system = raft({ network: networkOf(GERMAN) });
  const result = await study({ system, workload: workload.poisson(1) }).run({
    seed: 1,
    workers: 1,
    minRuns: 5,
    maxRuns: 5,
    operations: 20,
  });
  assert.match(String(result.table()), /Network file: decimal commas/);
  await result.export(join(folder, "out"), { formats: ["json", "html"] });
  const read = (name: string): string => readFileSync(join(folder, "out", name), "utf8");
  const { notes } = JSON.parse(read("provenance.json")) as { notes: unknown };
  assert.deepEqual(notes, ["columns separated by semicolons", "decimal commas"]);
  assert.match(read("report.html"), /columns separated by semicolons/);
});
