/** Tests that every table is classified, and that the counts of agreement leave out weak evidence. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { projectFile } from "../../input/project-file.ts";
import { publishedNames, publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import type { ReproducedCase } from "./case.ts";
import { type Evidence, evidenceOf } from "./evidence.ts";
import { readReproducedTable, withTablesReplaced } from "./reproduced-table.ts";
import {
  type ClassifiedCase,
  classify,
  directionScore,
  errorsOf,
  GROUPS,
  loadBaseline,
  skillOf,
  tally,
} from "./tally.ts";

const stored = readReproducedTable(projectFile("data/golden/reproduced.csv"));
const all = classify(stored);
const of = (...tables: string[]): ClassifiedCase[] => all.filter(({ table }) => tables.includes(table));
const header = (table: string): Evidence => evidenceOf(publishedTable(table));

slow("every table states a kind of evidence that is consistent with its source", () => {
  for (const name of publishedNames()) {
    const { source, status } = publishedTable(name);
    const { kind, exceptions } = header(name);
    if (kind === "input") assert.deepEqual(of(name), [], name);
    else assert.equal(kind === "self-measured", source.startsWith("measured for"), name);
    if (/^(recalled|computed)|values (re)?computed/.test(status)) assert.equal(kind, "computed", name);
    for (const { text } of exceptions)
      assert.ok(
        of(name).some((one) => `${one.case}, ${one.measure}`.includes(text)),
        `${name}: no case has "${text}"`,
      );
  }
});

test("a header without a valid kind, or with an uncounted exclusion, is rejected", () => {
  const parsing = (comment: string) => () => evidenceOf({ name: "t", comment });
  assert.throws(parsing("source: x"), /t: header must have one line "# evidence: KIND", got 0/);
  assert.throws(parsing("evidence: mesured"), /did you mean measured/);
  assert.throws(parsing("evidence: measured\nexcluded: slow rows"), /must start with a number of rows/);
});

test("values that Protolab computed or measured do not count as published measurements", () => {
  const kinds = (cases: ClassifiedCase[]): string[] => [...new Set(cases.map(({ evidence }) => evidence))];
  assert.deepEqual(kinds(of("edge_inversion", "gray_single_node_sim")), ["computed"]);
  assert.deepEqual(kinds(of("postgres_measured")), ["self-measured"]);
  assert.deepEqual(kinds(of("hdfs_yahoo")), ["computed", "measured"]);
  assert.equal(of("epaxos_wan_rtts").filter(({ evidence }) => evidence === "measured").length, 4);
});

test("every counted case is in one group, and no simulation of a real system passes as a model", () => {
  for (const one of all.filter(({ role }) => role === "counted")) {
    const where = `${one.table}: ${one.measure}`;
    assert.equal(Object.values(GROUPS).filter((belongs) => belongs(one)).length, 1, where);
    if (one.evidence === "self-measured" || (one.evidence === "measured" && one.low < one.high))
      assert.ok(one.simulated, where);
  }
});

test("late tolerances, changes in hindsight, and omitted failures are disclosed", () => {
  const has = (table: string, kind: string, text = /./): void =>
    assert.ok(
      header(table).caveats.some((one) => one.kind === kind && text.test(one.text)),
      `${table}: ${kind}`,
    );
  for (const table of [
    "demers_rumour_mongering",
    "zookeeper_create",
    "logcabin_throughput",
    "spanner_2pc_scaling",
  ])
    has(table, "late tolerance");
  for (const table of ["bft_wan_narwhal", "bft_wan_workers"]) has(table, "hindsight", /Nagle/);
  has("bft_wan_hotstuff", "omitted", /crashed/);
});

test("fitted points and assumed inputs get the verdict calibration", () => {
  const calibrated = (table: string): number =>
    of(table).filter((one) => one.verdict === "calibration").length;
  assert.deepEqual(
    ["tail_tied_requests", "kafka_batching", "dynamodb_outage_2015"].map(calibrated),
    [4, 2, 2],
  );
  assert.equal(calibrated("tendermint_saturation"), 8);
  assert.equal(tally(of("llm_vllm_requests")).counted, 0);
});

test("Tendermint's 36 rows are four predictions, and runs in two tables count once", () => {
  const { counted, fitted, repeated } = tally(of("tendermint_saturation"));
  assert.deepEqual({ counted, fitted, repeated }, { counted: 4, fitted: 8, repeated: 24 });
  assert.equal(tally(of("bft_hotstuff_runs")).counted, 0);
  const elections = of("raft_lan_election_randomness_cdf", "raft_lan_election_scale_cdf");
  const labels = elections.filter(({ role }) => role === "counted").map((one) => one.case + one.measure);
  assert.equal(new Set(labels).size, labels.length);
});

test("a repeated value counts with its worst verdict, and a fit does not hide a miss", () => {
  const roles = (...verdicts: ReproducedCase["verdict"][]): string[] =>
    classify(verdicts.map((verdict) => ({ ...of("bft_wan_narwhal")[0], verdict }))).map(({ role }) => role);
  assert.deepEqual(roles("agrees", "agrees"), ["counted", "repeated"]);
  assert.deepEqual(roles("agrees", "undecided", "differs"), ["repeated", "repeated", "counted"]);
  assert.deepEqual(roles("calibration", "agrees", "differs"), ["fitted", "fitted", "counted"]);
});

test("compared, excluded, and omitted rows add up to the table", () => {
  const filtered = ["bft_wan_hotstuff", "bft_wan_narwhal", "bft_wan_workers", "bitcoin_stale_interval"];
  for (const table of [...filtered, "bitcoin_stale_miners", "raft_lan_election_randomness_cdf"]) {
    const { excludedRows, caveats } = header(table);
    const omitted = Number.parseInt(caveats.find(({ kind }) => kind === "omitted")?.text ?? "", 10) || 0;
    const compared = new Set(of(table).map((one) => one.case)).size;
    assert.equal(compared + excludedRows + omitted, publishedTable(table).rows.length, table);
  }
});

test("one constant per metric matches all 40 numbers of Tusk with four nodes", () => {
  assert.equal(tally(of("bft_wan_workers")).constant, 40);
  assert.equal(tally(of("retries_measured")).constant, 5);
});

test("Mysticeti's reference at 100,000/s comes from the steady samples", () => {
  const busiest = of("bft_wan_mysticeti").filter((one) => one.case.endsWith(" 100000/s"));
  assert.deepEqual(
    busiest.map(({ published }) => published),
    [386, 383, 510, 728],
  );
});

test("replacing one table keeps the other cases and the order", () => {
  const isKafka = ({ table }: ReproducedCase): boolean => table === "kafka_batching";
  const fresh = stored.filter(isKafka).map((one) => ({ ...one, ours: 7 }));
  const expected = stored.map((one) => (isKafka(one) ? { ...one, ours: 7 } : one));
  assert.deepEqual(withTablesReplaced(stored, fresh), expected);
  assert.deepEqual(
    withTablesReplaced(
      stored.filter((one) => !isKafka(one)),
      fresh,
    ),
    expected,
  );
});

test("only counted values of one series are ranked, and only if they clearly differ", () => {
  const one = (published: number, ours: number, more: Partial<ClassifiedCase> = {}): ClassifiedCase => ({
    ...all[0],
    role: "counted",
    constant: 200,
    constantAgrees: published === 200,
    published,
    ours,
    ...more,
  });
  const cases = [
    one(100, 125),
    one(105, 300),
    one(200, 250),
    one(200, 200, { measure: "other" }),
    one(900, 1, { role: "fitted" }),
  ];
  const { constantError, ...rest } = skillOf(cases);
  assert.deepEqual(rest, { error: 0.25, pairs: 2, ranked: 0.5, flat: 1 });
  assert.equal(constantError, (200 / 105 - 1) / 2);
  assert.equal(skillOf([one(1, 5), one(2, 6)]).ranked, 1);
  // Protolab predicts that 125 < 250 < 300. Only the last two are in the wrong order, and they are 20% apart.
  assert.deepEqual(directionScore(cases), { pairs: 3, ranked: 2 / 3 });
  assert.deepEqual(directionScore(cases, 0.5), { pairs: 2, ranked: 1 });
});

test("the baseline of load orders cases by their offered load, if the table has one", () => {
  const blockTimes = (...names: string[]): ClassifiedCase[] =>
    names.map((name) => of("bft_wan_hotstuff").find((one) => one.case.endsWith(name)) as ClassifiedCase);
  // The measured times are 845, 950, and 1150 ms, and then 984, 704, and 721 ms.
  const rising = blockTimes("10 nodes, 10000/s", "10 nodes, 80000/s", "10 nodes, 100000/s");
  assert.deepEqual(loadBaseline(rising), { pairs: 3, ranked: 1 });
  const falling = blockTimes("10 nodes, 50000/s", "10 nodes, 60000/s", "10 nodes, 70000/s");
  assert.deepEqual(loadBaseline(falling), { pairs: 2, ranked: 0 });
  assert.equal(loadBaseline(of("retries_measured")), null);
});

test("HotStuff ranks at least 75% of its 287 pairs correctly", () => {
  const { pairs, ranked } = skillOf(of("bft_wan_hotstuff"));
  assert.ok(pairs === 287 && Number(ranked) >= 0.75, `${ranked} of ${pairs}`);
});

test("Tusk with ten nodes is within 10% around saturation, and those values count", () => {
  const names = [120_000, 130_000, 150_000].map((rate) => `Tusk, 10 nodes, ${rate}/s`);
  const errors = errorsOf(of("bft_wan_narwhal").filter((one) => names.includes(one.case)));
  assert.ok(errors.length === 6 && Math.max(...errors) < 0.1, errors.join());
});
