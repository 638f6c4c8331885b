/**
 * Checks that a saved calibration keeps its format and finds its system in later versions.
 *
 * `experiments.json` has the digests that a release gave to each of its systems under `SETUPS`. From version 0.5.0, it has
 * the whole experiments, with the names of their settings. Never regenerate it.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { ParameterTable } from "../../../lib/core/settings/parameters.ts";
import { type Calibration, calibrationOf, fittedNotes } from "../../../lib/core/spec/calibration.ts";
import { defineProtocol, scenario, study } from "../../../lib/index.ts";
import { sampleFiles } from "../../../lib/input/sample-files.fixture.ts";
import { redefining } from "../../../lib/protocols/registry.ts";
import { readCalibration } from "../../../lib/scenario/settings/calibration.ts";
import { isExperiment } from "../../../lib/upgrade/calibration.ts";
import { savable } from "../../../lib/views/export/calibration-file.ts";

const STORED = join("data", "golden", "stored");
/** A system without clients, or one that a testbed cannot place, has a digest only for the first. */
const SETUPS = [{}, { testbed: "lan", users: 8, fsync: "1 ms" }];
/** The systems whose default on a testbed was corrected. A released point there is another experiment. */
const CORRECTED = ["pig-paxos"];
/** The settings of the changelog that restore the released defaults without a testbed, besides ideal links. */
const RESTORED: readonly (readonly [systems: string, settings: object])[] = [
  ["epaxos mencius multi-raft dynamo-store craq", { clients: "leader", keys: 1 }],
  ["fast-paxos hotstuff tendermint narwhal mysticeti quorum-store crdt abd", { clients: "leader" }],
  ["atomic-commit saga redlock two-phase-commit spanner", { clients: "leader" }],
  ["transaction-store percolator calvin", { clients: "every node" }],
  ["transaction-store percolator calvin spanner", { keys: 1000 }],
  ["sharded-store", { keys: 8 }],
  ["chain craq commit-wait two-phase-commit spanner", { nodes: 2 }],
  ["etcd postgres rabbitmq zookeeper", { fsync: "none" }],
];
/** The settings that restore the defaults of version 0.7.0, also on a testbed, besides the clients on the leader. */
const RESTORED_ANYWHERE: typeof RESTORED = [
  ["kafka", { "num.partitions": 1, "replication.factor": 1 }],
  ["swim failure-detector block-store", { crashAt: "none" }],
  ["pbft hotstuff tendermint narwhal mysticeti", { replies: "contact" }],
  ["pbft", { forwarding: true }],
  ["clock-sync", { payload: "1 KiB" }],
];

const settingsIn = (table: typeof RESTORED, name: string): object[] =>
  table.flatMap(([systems, settings]) => (systems.split(" ").includes(name) ? [settings] : []));

/** Returns a setup with the released defaults. Its clients' writes cross no link. */
function restored(name: string, setup: object): object {
  const settings = Object.assign({}, ...settingsIn(RESTORED_ANYWHERE, name), setup);
  const { writesCrossLink } = study(scenario(name, settings)).workloadAt({});
  return writesCrossLink ? { ...settings, clients: name === "paxos" ? "every node" : "leader" } : settings;
}

const released = (name: string): object =>
  restored(name, Object.assign({ transport: "ideal" }, ...settingsIn(RESTORED, name)));
const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 50, warmUp: 5 };

type Stored = number | NonNullable<Calibration["experiment"]>;

const digestsOf = (release: string): Record<string, Stored[]> =>
  JSON.parse(readFileSync(join(STORED, release, "experiments.json"), "utf8"));

function isRecognized(name: string, settings: object, stored: Stored): boolean {
  const made = study(scenario(name, settings as never));
  const system = made.systemAt({});
  const workload = made.workloadAt({});
  const experiment =
    typeof stored === "number"
      ? { protocol: system.protocol, nodes: system.network.placement.length, digest: stored }
      : stored;
  return isExperiment({ metric: "throughput", experiment }, { system, workload });
}

test("every released system is still recognized by the digest that its release stored", () => {
  for (const release of ["b19407f", "faf54f4", "a37526f7", "7044cb0a"]) {
    const lost = Object.entries(digestsOf(release)).filter(([name, digests]) =>
      digests.some(
        (digest, i) =>
          isRecognized(name, i === 0 ? released(name) : restored(name, SETUPS[i]), digest) ===
          (i > 0 && release !== "7044cb0a" && CORRECTED.includes(name)),
      ),
    );
    assert.deepEqual(
      lost.map(([name]) => name),
      [],
      `calibrations of ${release} lose their fitted points; a shared setting at its default must add no field to a spec`,
    );
  }
});

test("a fit from before a preset's messages were corrected keeps its costs and its point, and asks for a new fit", async () => {
  const [experiment] = digestsOf("a37526f7")["etcd"] as Exclude<Stored, number>[];
  const fit = {
    settings: { cpuSend: 12e-6 },
    metric: "throughput",
    target: 1,
    simulated: 1,
    points: [],
    experiment,
  };
  const asksForFit = (name: string, fits: readonly Calibration[], stated = released(name)): boolean => {
    const system = study(scenario(name, { ...stated, calibration: JSON.stringify(fits) })).systemAt({});
    assert.deepEqual(calibrationOf(system).costs, Object.keys(fits[0].settings));
    return fittedNotes([{ system }]).some((note) => /fit it again/.test(note));
  };
  const fresh = await study(scenario("etcd", { rate: "10/s" }))
    .calibrate("cpuSend", { commitLatency: "2 ms" })
    .fitCosts(RUN);
  assert.deepEqual(
    [
      asksForFit("etcd", [fit]),
      asksForFit("raft", [fit]),
      asksForFit("postgres", [fit]),
      asksForFit("etcd", fresh, {}),
    ],
    [true, false, false, false],
  );
  // A default that has changed since the fit needs a new one too.
  assert.deepEqual(
    [
      asksForFit("raft", [fit], {}),
      asksForFit("postgres", [fit], { transport: "ideal" }),
      asksForFit("postgres", [fit], { testbed: "lan" }),
      asksForFit("station", [fit], {}),
    ],
    [true, true, false, false],
  );
  assert.deepEqual(
    [{ cpuSend: "12 us" }, { headerBytes: "150 B" }].map((stated) =>
      isRecognized("etcd", { ...released("etcd"), ...stated }, experiment),
    ),
    [true, false],
  );
});

test("a fit of version 0.7.0 asks for a new one where a default has changed, and names the settings that restore it", () => {
  const experiment = { protocol: "raft", nodes: 3, digest: 0, revision: 3 };
  const fit = {
    settings: { cpuSend: 12e-6 },
    metric: "throughput",
    target: 1,
    simulated: 1,
    points: [],
    experiment,
  };
  const formerly = (name: string, stated: object = {}): string | undefined => {
    const system = study(scenario(name, { ...stated, calibration: JSON.stringify([fit]) })).systemAt({});
    return /0\.8\.0, before which the default was (.*)\. If/.exec(fittedNotes([{ system }]).join("\n"))?.[1];
  };
  assert.equal(formerly("raft"), "clients=leader");
  assert.equal(formerly("hotstuff"), 'clients="every node" and replies=contact');
  assert.equal(formerly("balancer", { testbed: "lan" }), "clients=leader");
  assert.equal(formerly("kafka"), "num.partitions=1 and replication.factor=1");
  for (const stated of [{ clients: "leader" }, { testbed: "lan" }])
    assert.equal(formerly("raft", stated), undefined);
  assert.equal(formerly("station"), undefined);
});

test("a later setting that the user changed makes another experiment", () => {
  const [, digest] = digestsOf("b19407f")["raft"];
  assert.deepEqual(
    [{ durableReplies: false }, { durableReplies: true }, { preVote: true }].map((changed) =>
      isRecognized("raft", { ...SETUPS[1], ...changed }, digest),
    ),
    [true, false, false],
  );
});

test("a user's protocol keeps its fitted point when it gains a setting, but not when a default changes", async () => {
  const time = (value: number) =>
    ({ dimension: "time", min: 0, default: value, meaning: "CPU time" }) as const;
  const defined = (parameters: ParameterTable) =>
    redefining(async () =>
      defineProtocol({
        name: "growing",
        parameters,
        boot: () => ({}),
        request(_node, operation, context) {
          context.compute(Number(context.settings.work) + Number(context.settings.extra ?? 0));
          context.reply(operation, operation.id);
        },
        messages: {},
      }),
    );
  const first = { work: time(0.001), spare: time(1) };
  const { calibrations } = await study(scenario(await defined(first), { rate: "1/s" }))
    .calibrate("work", { commitLatency: "2 ms" })
    .run(RUN);
  const calibration = await calibrations.save(sampleFiles()(""));
  const pointsWith = async (parameters: ParameterTable, axes: Record<string, number[]>): Promise<unknown> => {
    const later = study(scenario(await defined(parameters), { rate: "1/s", calibration }));
    return (await later.sweep(axes).run(RUN)).calibrations[0].points;
  };
  assert.deepEqual(await pointsWith({ extra: time(0), ...first }, { extra: [0, 0.001] }), [{ extra: 0 }]);
  assert.deepEqual(await pointsWith({ ...first, spare: time(2) }, { rate: [1] }), []);
});

test("a fit is saved as format 2, and a newer format is refused", async () => {
  const fits = ["calibration", "varying-calibration"].flatMap((name) =>
    readCalibration(join(STORED, "faf54f4", `${name}.json`)),
  );
  const file = await savable(fits).save(sampleFiles()(""));
  const text = readFileSync(file, "utf8");
  assert.deepEqual(
    JSON.parse(text).map(({ format }: { readonly format: number }) => format),
    [2, 2],
  );
  assert.deepEqual(readCalibration(file), fits);
  assert.throws(
    () => readCalibration(text.replace('"format": 2', '"format": 3')),
    /written by a newer version/,
  );
});
