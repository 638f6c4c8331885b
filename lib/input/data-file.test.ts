import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { distributionFrom } from "../core/distributions.ts";
import { ms } from "../core/units.ts";
import { slow } from "../slow.fixture.ts";
import { publishedNames, publishedTable } from "./published-table.ts";
import { network } from "./rtt/matrix.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-data-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const REGIONS = "data/rtt/ibm-cloud-regions-2026.csv";
const ZONES = "data/rtt/ibm-cloud-zones-2026.csv";
const HEAD = "# comment\nfrom,to,rtt_ms\n";

test("the error for an unreadable file names it", () => {
  assert.throws(() => network.fromRttMatrix("nowhere.csv", { place: { A: 1 } }), {
    name: "DataError",
    message: "nowhere.csv: cannot be read (ENOENT: no such file or directory)",
  });
  assert.throws(() => network.fromRttMatrix(folder, { place: { A: 1 } }), {
    name: "DataError",
    message: `${folder}: cannot be read (EISDIR: illegal operation on a directory)`,
  });
});

test("a pair's two measurements are averaged and halved into one-way delays", () => {
  const path = join(folder, "pair.csv");
  writeFileSync(path, `${HEAD}A,B,10\nB,A,12\n`);
  const spec = network.fromRttMatrix(path, { place: { A: 1, B: 1 } });
  const mean = (i: number, j: number): number => distributionFrom(spec.oneWay[i][j]).mean;
  assert.equal(mean(0, 1), 0.0055);
  assert.equal(mean(1, 0), 0.0055);
  assert.equal(mean(0, 0), 0);
});

test("the latest window is read unless another is requested", () => {
  const path = join(folder, "windows.csv");
  writeFileSync(path, "window_end,from,to,rtt_ms\n2026-02-01,A,B,20\n2026-01-01,A,B,10\n");
  const rtt = (options: { window?: string }): number => {
    const spec = network.fromRttMatrix(path, { place: { A: 1, B: 1 }, ...options });
    return 2 * distributionFrom(spec.oneWay[0][1]).mean;
  };
  assert.equal(rtt({}), 0.02);
  assert.equal(rtt({ window: "2026-01-01" }), 0.01);
  assert.throws(() => rtt({ window: "2026-01-02" }), {
    name: "UsageError",
    message:
      'network.fromRttMatrix: unknown window "2026-01-02" (known: 2026-02-01, 2026-01-01; did you mean 2026-01-01?)',
  });
});

test("region and zone files combine into one network", () => {
  const spec = network.fromRttMatrix(REGIONS, {
    place: { Frankfurt: 2, "Washington DC": 1, Mumbai: 0 },
    within: ZONES,
    egress: "1 Gbit/s",
  });
  assert.deepEqual(spec.placement, [0, 0, 1]);
  assert.equal(spec.egress, 1e9);
  // Frankfurt's cross-zone times on 2026-08-16 are 0.75, 0.68, and 0.46 ms in both directions.
  const within = 2 * distributionFrom(spec.oneWay[0][0]).mean;
  assert.ok(Math.abs(within - ((0.75 + 0.68 + 0.46) / 3) * 1e-3) < 1e-15, `${within}`);
});

test("a site with several nodes requires the within option", () => {
  assert.throws(() => network.fromRttMatrix(REGIONS, { place: { Frankfurt: 2, Tokyo: 1 } }), {
    name: "DomainError",
    message:
      'network.fromRttMatrix: within must be given if a site has several nodes (Frankfurt: 2): a time such as "0.8 ms", or the path of a file of availability zones',
  });
  const spec = network.fromRttMatrix(REGIONS, { place: { Frankfurt: 2 }, within: ms(1) });
  assert.equal(distributionFrom(spec.oneWay[0][0]).mean, 0.0005);
  assert.throws(() => network.fromRttMatrix(REGIONS, { place: { Frankfurt: 2 }, within: "1" }), {
    message: 'network.fromRttMatrix: within needs a unit (s, ms, us, µs, μs, ns), got "1"',
  });
});

test("unknown sites and options are rejected", () => {
  assert.throws(() => network.fromRttMatrix(REGIONS, { place: { Frankfurd: 1 } }), {
    name: "UsageError",
    message: /^network\.fromRttMatrix: unknown place "Frankfurd" \(known: .*; did you mean Frankfurt\?\)$/,
  });
  const wrong = { place: { Frankfurt: 1 }, speed: 1 } as unknown as { place: Record<string, number> };
  assert.throws(() => network.fromRttMatrix(REGIONS, wrong), {
    name: "UsageError",
    message: /unknown option "speed"/,
  });
});

slow("every published table loads with its source, status and tolerance", () => {
  const names = publishedNames();
  assert.ok(names.length >= 50, `${names.length}`);
  for (const name of names) {
    const table = publishedTable(name);
    assert.ok(table.source.length > 0 && table.status.length > 0 && table.tolerance.length > 0, name);
    assert.ok(table.rows.length > 0, name);
  }
  const erlang = publishedTable("queue_erlang_c");
  assert.deepEqual(erlang.rows[0], { c: 1, rho: 0.5, p_wait: 0.5, Wq_over_service_time: 1 });
  assert.equal(erlang.status, "recalled formula, values recomputed");
  assert.throws(() => publishedTable("queue_erlang_d"), {
    name: "UsageError",
    message: /unknown table "queue_erlang_d" \(known: .*; did you mean queue_erlang_c\?\)$/,
  });
});

test("a file that is read again gives its current values, and the notes of the sites that were read", () => {
  const path = join(folder, "edited.csv");
  const read = (other: string) => network.fromRttMatrix(path, { place: { A: 1, [other]: 1 } });
  for (const rtt of [10, 20]) {
    writeFileSync(path, `${HEAD}A,B,${rtt}\nA,C,<1\n`);
    assert.deepEqual(read("C").notes, ["1 upper bounds such as <1 read as half the bound"]);
    assert.equal(read("B").notes, undefined);
    assert.equal(distributionFrom(read("B").oneWay[0][1]).mean, ms(rtt / 2));
  }
});
