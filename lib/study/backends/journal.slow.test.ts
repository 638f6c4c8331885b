/** Journaled runs are not simulated again, and a resumed study gives byte-identical results. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { randomStreams } from "../../core/random/random.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { raft } from "../../protocols/builders.ts";
import { type Executor, inThisThread } from "../../runs/executor.ts";
import { study } from "../study.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab journal "));
after(() => rmSync(folder, { recursive: true }));

const load = study<{ rate: number }>({
  name: "journalled",
  system: raft({ network: network.lan({ nodes: 3, rtt: ms(10) }) }),
  workload: (p) => workload.poisson(p.rate),
}).sweep({ rate: [10, 20, 40] });

/** Runs the study, and returns its rows as JSON, the number of runs it simulated, and its warnings. */
async function ran(journal: string | undefined, seed = 1, meanwhile = (): void => {}) {
  let simulated = 0;
  const told: string[] = [];
  const counting: Executor = {
    workers: 1,
    run(work, task, signal) {
      simulated += task.seeds.length;
      meanwhile();
      return inThisThread.run(work, task, signal);
    },
  };
  const options = { seed, minRuns: 5, maxRuns: 8, operations: 200, precision: 0.001 };
  const result = await load.runWith(
    {
      ...options,
      warmUp: { rule: "fixed", operations: 100 },
      progress: false,
      warn: (line) => told.push(line),
      ...(journal === undefined ? {} : { journal }),
    },
    counting,
  );
  return { rows: JSON.stringify(result.rows), simulated, told };
}

test("a journal truncated anywhere resumes to the same rows, and complete entries are not simulated again", async () => {
  const plain = await ran(undefined);
  const journal = join(folder, "deep", "a.journal");
  const first = await ran(journal);
  assert.deepEqual(first, plain);
  const found = { rows: plain.rows, simulated: 0, told: [] };
  assert.deepEqual(await ran(journal), found);
  const whole = readFileSync(journal);
  const lines = whole.toString("utf8").split("\n");
  // Excludes the header and the empty string after the final newline.
  assert.equal(lines.length - 2, plain.simulated);
  for (const share of [0.0005, 0.05, 0.3, 0.62, 0.999]) {
    writeFileSync(journal, whole);
    truncateSync(journal, Math.floor(share * whole.length));
    const again = await ran(journal);
    assert.equal(again.rows, plain.rows);
    assert.ok(again.simulated > 0 && again.simulated < plain.simulated + (share < 0.1 ? 1 : 0));
    assert.deepEqual(await ran(journal), found);
  }
  // A different seed reuses no entries and invalidates none.
  assert.equal((await ran(journal, 2)).simulated, (await ran(undefined, 2)).simulated);
  assert.equal((await ran(journal)).simulated, 0);
});

/** Rewrites a journal as if a different code version had written it. */
const ofOtherCode = (text: string): string => text.replaceAll(/code worker-\w+/g, "code worker-0");

/** Converts a journal to format 1, which has no checksums. */
const ofFormat1 = (text: string): string =>
  text.replace("journal 2", "journal 1").replaceAll(/^(\S{43}) [0-9a-f]{8} /gm, "$1 ");

test("runs from a different code version are repeated with a warning, and stay in the journal", async () => {
  const path = join(folder, "other.journal");
  const { simulated, rows } = await ran(path);
  const other = ofOtherCode(ofFormat1(readFileSync(path, "latin1")));
  writeFileSync(path, other);
  assert.deepEqual(await ran(path), {
    rows,
    simulated,
    told: [
      `${path}: ${simulated} runs from another version of the simulator will be repeated, because results may differ; the journal keeps both versions`,
    ],
  });
  const both = readFileSync(path, "latin1");
  assert.ok(both.startsWith(other));
  // Each version finds its own entries.
  assert.equal((await ran(path)).simulated, 0);
  assert.equal(readFileSync(path, "latin1"), both);
});

test("a format 1 journal from the same code version resumes", async () => {
  const path = join(folder, "old.journal");
  const { simulated, rows } = await ran(path);
  const old = ofFormat1(readFileSync(path, "latin1"));
  writeFileSync(path, old);
  assert.deepEqual(await ran(path), { rows, simulated: 0, told: [] });
  // Simulate a kill while writing the sixth entry, which leaves five complete runs.
  const lines = old.split("\n");
  const cut = `${lines.slice(0, 6).join("\n")}\n${lines[6].slice(0, 100)}`;
  writeFileSync(path, cut);
  assert.deepEqual(await ran(path), { rows, simulated: simulated - 5, told: [] });
  assert.ok(readFileSync(path, "latin1").startsWith(cut));
  assert.deepEqual(await ran(path), { rows, simulated: 0, told: [] });
});

test("a flipped bit loses at most two batches of runs and never gives a wrong row", async () => {
  const path = join(folder, "damaged.journal");
  const { rows } = await ran(path);
  const whole = readFileSync(path);
  const bytes = whole.indexOf("\n") + 1;
  const tried = cases(whole.indexOf("\n") + 1);
  const draws = randomStreams(31).stream("flips");
  const bits = [
    ...Array.from({ length: cases(200) }, () => Math.floor(draws.uniform() * 8 * whole.length)),
    // Also flip bits in the header. Long-running tests cover every byte of it.
    ...Array.from({ length: tried }, (_, i) => Math.floor((i * bytes) / tried)).map(
      (byte) => 8 * byte + (byte % 8),
    ),
  ];
  const refused: string[] = [];
  for (const bit of bits) {
    const damaged = Buffer.from(whole);
    damaged[bit >> 3] ^= 1 << (bit & 7);
    writeFileSync(path, damaged);
    const again = await ran(path).catch((error: Error) => void refused.push(error.message));
    if (again === undefined) continue;
    assert.equal(again.rows, rows, `bit ${bit}`);
    assert.ok(again.simulated <= 10, `bit ${bit}: ${again.simulated}`);
    if (again.simulated > 0 && bit < 8 * (whole.length - 1))
      assert.match(
        again.told.join("\n"),
        /^\S.*damaged\.journal: found [12] damaged lines?; the affected runs will be repeated$/,
      );
  }
  // A flipped format number looks like a file from a later version, which is rejected.
  assert.ok(refused.length <= 1, refused.join("\n"));
  for (const message of refused) assert.match(message, /^.*damaged\.journal:1: format must be .*$/);
});

test("runs are matched to their code version even if their section header is damaged", async () => {
  const path = join(folder, "sections.journal");
  const { rows } = await ran(path);
  const [header, ...lines] = readFileSync(path, "latin1").split("\n");
  for (const first of [
    [header, ofOtherCode(header).replace("j", "k")],
    [ofOtherCode(header), header.replace("j", "k")],
    [header.replace("j", "k")],
  ]) {
    writeFileSync(path, [...first, ...lines].join("\n"));
    const { simulated, rows: found } = await ran(path);
    assert.deepEqual([found, simulated], [rows, 0]);
  }
  // Damaged entries from another code version must not be attributed to this one.
  writeFileSync(
    path,
    [ofOtherCode(header).replace("j", "k"), ...lines].join("\n").replaceAll(/^(\S{43}) ./gm, "$1 g"),
  );
  assert.equal((await ran(path)).simulated, lines.length - 1);
});

test("a file that is not a journal, or has a newer format, is rejected and left unchanged", async () => {
  const path = join(folder, "b.journal");
  const refuse = async (text: string, message: string): Promise<void> => {
    writeFileSync(path, text);
    await assert.rejects(ran(path), { name: "DataError", message: `${path}:${message}` });
    assert.equal(readFileSync(path, "utf8"), text);
  };
  const none = "1: file is not a Protolab journal; choose another path or delete the file";
  // A file that was named by mistake must not be truncated, even if its last line is unterminated.
  for (const text of ["rate,latency\n", "rate,latency\n1,2", "all of my notes"]) await refuse(text, none);
  await refuse(
    "protolab journal 2, code a\nprotolab journal 3, code b\nwhatever\n",
    "2: format must be at most 2, got 3: this file was written by a newer version of Protolab",
  );
  const inside = join(folder, "a folder");
  mkdirSync(inside);
  await assert.rejects(ran(inside), { name: "DataError", message: `${inside}: journal must be a file` });
  await assert.rejects(ran(""), {
    name: "DomainError",
    message: 'study: journal must be a file path, got ""',
  });
});

test("if the journal becomes unwritable, the study warns once and continues", async () => {
  const path = join(folder, "lost.journal");
  const { rows } = await ran(undefined);
  const lost = await ran(path, 1, () => {
    rmSync(path, { recursive: true });
    mkdirSync(path);
  });
  assert.equal(lost.rows, rows);
  assert.equal(lost.told.length, 1);
  assert.match(
    lost.told[0],
    /lost\.journal: cannot be written \(EISDIR: .*\); the study continues without it$/,
  );
});
