/** Tests RTT matrices that lack row names, lack a header, or are separated by spaces. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { distributionFrom } from "../../core/distributions.ts";
import { network } from "./matrix.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-matrix-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const ROWS = [
  [0, 190, 310],
  [190, 0, 260],
  [310, 260, 0],
] as const;

/** Returns the round-trip times between the three sites, in milliseconds. */
function trips(content: string, places: readonly string[]): number[] {
  const path = join(folder, "matrix.txt");
  writeFileSync(path, content);
  const place = Object.fromEntries(places.map((name) => [name, 1]));
  const { oneWay, sites } = network.fromRttMatrix(path, { place });
  const [a, b, c] = places.map((name) => sites.indexOf(name));
  const between = (i: number, j: number): number =>
    Math.round(2e6 * distributionFrom(oneWay[i][j]).mean) / 1000;
  return [between(a, b), between(a, c), between(b, c)];
}

test("a matrix needs either row names or column names, but not both", () => {
  const places = ["Bergen", "Quito", "Hobart"];
  const header = places.join(",");
  const table = (first: (i: number) => string): string =>
    ROWS.map((row, i) => `${first(i)},${row.join(",")}\n`).join("");
  for (const content of [
    `rtt_ms,${header}\n${table(() => "")}`,
    `,${header}\n${table(String)}`,
    `,${header}\n${table((i) => String(i + 1))}`,
    `rtt_us,${header}\n${table(() => "").replace(/(\d\d)0/g, "$10000")}`,
    table((i) => places[i]),
  ])
    assert.deepEqual(trips(content, places), [190, 310, 260], content);
});

test("space-separated output from R and terminals is read, even if names contain spaces", () => {
  const places = ["New Bergen", "Quito", "Port Hobart"];
  const rows = ROWS.map((row, i) => [places[i], ...row]);
  const inR = `"New Bergen" "Quito" "Port Hobart"\n${rows.map(([name, ...row]) => `"${name}" ${row.join(" ")}\n`).join("")}`;
  const aligned = [["", ...places], ...rows]
    .map((row) => row.map((cell) => String(cell).padStart(13)).join("  "))
    .join("\n");
  for (const content of [inR, aligned]) assert.deepEqual(trips(content, places), [190, 310, 260], content);
});
