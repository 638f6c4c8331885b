/**
 * A fixed list of sweeps, and the names in their exports: files, CSV columns, and the keys of `numbers.tex`.
 * A second record has the meanings of their charts.
 *
 * `npx tsx scripts/tests/compatibility/exported-names.fixture.ts CHECKOUT` runs the sweeps that are not yet recorded for
 * the installed checkout of a release. It records no names for a sweep that the release rejects.
 */
import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { parse } from "csv-parse/sync";
import type { Meanings } from "./chart-meanings.fixture.ts";

const RECORD = "data/golden/exported-names.json.gz";
const CHART_RECORD = "data/golden/chart-meanings.json.gz";
const STUDY = "data/golden/stored/study.ts";
const SHORT = ["runs=5", "operations=200", "warmUp=20"];
const CRASH = ["timeout=1s", "--fault", "crash node=2 at=0.5s lasts=0.5s"];
const FAILOVER = ["retry=200ms", "clients=node 1", "--fault", "crash node=leader at=0.5s lasts=1s"];

/** The arguments of `protolab sweep`. Never change an entry, because its text identifies it in the record. */
export const SWEEPS: readonly (readonly string[])[] = [
  [STUDY],
  ...[
    ["raft --over nodes=3,5"],
    ["raft --over rate=100/s,90000/s"],
    ["raft --over users=1,8"],
    ["raft --over load=20%,50% --over nodes=3,5"],
    ["raft rate=50/s --over nodes=3,5 --over payload=1KiB,8KiB --over rtt=1ms,2ms"],
    ["raft measure=commitLatency.p90 --over rate=100/s,200/s"],
    ["raft measure=throughput batchMax=16 fsync=1ms --over users=4,16"],
    ["raft readShare=0.5 by=kind --over reads=log,lease"],
    ["raft rate=100/s --over nodes=3,5", ...CRASH],
    ["raft,zab rate=100/s --over nodes=3,5", ...FAILOVER],
    ["quorum-store rate=100/s --over nodes=3,5", ...CRASH],
    ["multi-paxos --over users=2,4", ...CRASH],
    ["chain rate=100/s --over nodes=3,5", "--fault", "slow-node node=1 factor=2 at=0.5s lasts=0.5s"],
    ["raft,chain,epaxos --over rate=100/s,200/s"],
    ["raft,epaxos testbed=regions rate=50/s --over nodes=3,5"],
    ["raft,primary-backup,quorum-store testbed=lan --over rate=100/s,200000/s"],
    ["multi-paxos rate=100/s --over testbed=lan,zones"],
    ["quorum-store readShare=0.5 --over write=2,3"],
    ["two-phase-commit rate=50/s --over nodes=3,5"],
    ["etcd --over rate=100/s,200/s"],
    ["kafka --over rate=100/s,200/s"],
    ["pbft,hotstuff rate=20/s --over nodes=4,7"],
    ["station serviceTime=1ms --over rate=500/s,2000/s"],
    ["balancer servers=4 rate=100/s --over fanOut=1,2"],
    ["raft rate=5/s rtt=0.4ms --over payload=100B,10kB,400kB"],
  ].map(([words, ...more]) => [...words.split(" "), ...SHORT, ...more]),
];

/** Returns the whole command line of a sweep, without the program. */
export const commandOf = (sweep: readonly string[], folder: string): string[] => [
  "sweep",
  ...sweep,
  "--seed",
  "1",
  "--workers",
  "1",
  "--quiet",
  "--out",
  folder,
];

/** Lists the names in an exported folder. */
export function namesIn(folder: string): string[] {
  const files = fs.readdirSync(folder, { recursive: true, encoding: "utf8" });
  const textOf = (name: string): string =>
    files.includes(name) ? fs.readFileSync(join(folder, name), "utf8") : "";
  const [columns = []] = parse(textOf("rows.csv"), { to: 1, bom: true }) as string[][];
  const keys = [...textOf("numbers.tex").matchAll(/\\def\\csname result:(.*?)\\endcsname/g)];
  return [
    ...files.map((name) => `file ${name}`),
    ...columns.map((name) => `column ${name}`),
    ...keys.map(([, key]) => `key ${key}`),
  ];
}

/** A fact about each sweep's export, by the sweep's arguments and the release's commit. */
type Recorded<Fact> = Record<string, Record<string, Fact>>;

const read = <Fact>(file: string): Recorded<Fact> =>
  fs.existsSync(file) ? JSON.parse(gunzipSync(fs.readFileSync(file)).toString()) : {};

export const recordedNames = (): Recorded<string[]> => read(RECORD);
export const recordedMeanings = (): Recorded<Meanings> => read(CHART_RECORD);

function add(file: string, sweep: string, release: string, fact: unknown): void {
  const recorded = read(file);
  recorded[sweep] = { [release]: fact, ...recorded[sweep] };
  fs.writeFileSync(file, gzipSync(JSON.stringify(recorded), { level: 9 }));
}

function record(checkout: string): void {
  // Without a browser, every release draws its SVG files itself.
  const there = {
    cwd: checkout,
    encoding: "utf8",
    env: { ...process.env, PROTOLAB_BROWSER: "none" },
  } as const;
  const release = execFileSync("git", ["rev-parse", "HEAD"], there).slice(0, 7);
  const probe = ["--import", "tsx", resolve("scripts/tests/compatibility/chart-meanings.fixture.ts")];
  for (const sweep of SWEEPS.filter((one) => recordedMeanings()[one.join(" ")]?.[release] === undefined)) {
    const folder = fs.mkdtempSync(join(tmpdir(), "protolab-names-"));
    const words = ["scripts/protolab.mjs", ...commandOf(sweep, folder)];
    const { status, stderr } = spawnSync(process.execPath, words, there);
    if (status !== 0 && !stderr.startsWith("protolab: ")) throw new Error(stderr);
    const key = sweep.join(" ");
    const names = namesIn(folder);
    add(RECORD, key, release, names);
    add(CHART_RECORD, key, release, JSON.parse(execFileSync(process.execPath, [...probe, folder], there)));
    fs.rmSync(folder, { recursive: true });
    console.log(`${release} ${key}: ${status === 0 ? `${names.length} names` : stderr.trim()}`);
  }
}

if (process.argv[1]?.endsWith("exported-names.fixture.ts")) record(resolve(process.argv[2]));
