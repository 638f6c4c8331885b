/** The grid on which every system's default model is judged, and the table of its results in the manual. */

import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import type { WorkloadSpec } from "../../../lib/core/spec/system.ts";
import { DEFAULT_TOLERANCE, predict } from "../../../lib/measure/comparison/comparison.ts";
import { referenceText } from "../../../lib/measure/metrics/metrics.ts";
import { defaultModels } from "../../../lib/scenario/default-models.ts";
import { type ScenarioSettings, scenario } from "../../../lib/scenario/scenario.ts";
import { type Study, study } from "../../../lib/study/study.ts";
import { type Cells, readCells } from "./cells.ts";
import { table } from "./markdown.ts";

export const GRID_FILE = "data/golden/default-models.csv";

/** The setting for the size of some systems, its two values, and the systems. */
const SIZES: readonly (readonly [setting: string, small: number, large: number, systems: string])[] = [
  ["nodes", 3, 7, "raft multi-paxos flexible-paxos fast-paxos paxos epaxos zab mencius pig-paxos"],
  ["nodes", 3, 7, "services multi-raft quorum-store dynamo-store crdt abd primary-backup chain craq"],
  ["nodes", 3, 7, "two-phase-commit atomic-commit transaction-store percolator calvin spanner saga"],
  ["nodes", 3, 7, "mutex lock-service redlock failure-detector clock-sync causal-messages swim etcd"],
  ["nodes", 3, 7, "nats postgres rabbitmq zookeeper"],
  ["nodes", 4, 7, "hotstuff pbft tendermint narwhal mysticeti"],
  ["servers", 1, 4, "station llm-serving vllm"],
  ["servers", 2, 8, "balancer sharded-store haproxy nginx"],
  ["nodes", 23, 27, "monitoring prometheus"],
  ["nodes", 31, 35, "block-store"],
  ["nodes", 5, 9, "log"],
  ["nodes", 11, 15, "job-scheduler"],
  ["nodes", 6, 10, "sentinel redis-sentinel"],
  ["nodes", 8, 32, "gossip rumour-mongering"],
  ["nodes", 3, 5, "commit-wait"],
  ["nodes", 50, 54, "proof-of-work"],
  ["nodes", 64, 68, "proof-of-stake"],
  ["brokers", 3, 7, "kafka"],
];

/** The consensus and replication protocols that serve a stream of requests. They also run on the testbeds. */
const ON_TESTBEDS = [
  "raft multi-paxos flexible-paxos fast-paxos epaxos zab mencius pig-paxos pbft hotstuff tendermint",
  "narwhal mysticeti quorum-store dynamo-store crdt abd primary-backup sentinel chain craq",
].flatMap((names) => names.split(" "));

const BANDWIDTHS: Readonly<Record<string, readonly string[]>> = {
  none: ["100 Mbit/s", "1 Gbit/s"],
  lan: ["1 Gbit/s", "10 Gbit/s"],
  regions: ["100 Mbit/s", "1 Gbit/s"],
};
/** Systems that reject a bandwidth, because it would have no effect. */
const WITHOUT_BANDWIDTH = ["station", "clock-sync"];
const LOADS = ["10%", "40%", "70%"];

/** The logs whose models cover the cost of execution. */
const EXECUTING =
  "raft multi-paxos flexible-paxos fast-paxos epaxos zab mencius pig-paxos primary-backup chain craq".split(
    " ",
  );

/** Lists the points with a cost of execution, which are at the highest load and the default bandwidth. */
const pointsWithExecution = (): Cells[] =>
  EXECUTING.flatMap((system) =>
    // Fast Paxos has no model for the concurrent proposers of a testbed.
    (system === "fast-paxos" ? ["none"] : ["none", "lan"]).flatMap((testbed) =>
      ["nodes=3", "nodes=7"].flatMap((size) =>
        ["100 us", "300 us"].map((cpuExecute) => ({
          system,
          testbed,
          size,
          bandwidth: "",
          load: "70%",
          cpuExecute,
        })),
      ),
    ),
  );

/** Lists the points of the grid. A setting that does not apply is empty. */
export const gridPoints = (): Cells[] => [
  ...pointsWithoutExecution().map((point) => ({ ...point, cpuExecute: "" })),
  ...pointsWithExecution(),
];

function pointsWithoutExecution(): Cells[] {
  return Object.entries(BANDWIDTHS).flatMap(([testbed, bandwidths]) =>
    SIZES.flatMap(([setting, small, large, systems]) =>
      systems
        .split(" ")
        .filter((system) => testbed === "none" || ON_TESTBEDS.includes(system))
        .flatMap((system) => {
          const workload = study(scenario(system)).workloadAt({});
          const loads = hasClients(workload) && "rate" in workload.arrivals ? LOADS : [""];
          return [small, large].flatMap((value) =>
            (WITHOUT_BANDWIDTH.includes(system) ? [""] : bandwidths).flatMap((bandwidth) =>
              loads.map((load) => ({ system, testbed, size: `${setting}=${value}`, bandwidth, load })),
            ),
          );
        }),
    ),
  );
}

/** Clocks with the default uncertainty and a thirtieth of the default cycle, which would cost minutes per point. */
const SHORT_CYCLE = { pollInterval: "1 s", maxDrift: 30 * 200e-6 };

/** Returns the settings of a point. A recorded rate replaces the load, which saves measuring the capacity. */
function settingsAt(cells: Cells): ScenarioSettings {
  const { system, testbed, size, bandwidth, load, cpuExecute, rate } = cells;
  return {
    ...(testbed !== "none" && { testbed }),
    ...(system === "station" && { serviceTime: "1 ms" }),
    // The model of Fast Paxos is for a single proposer.
    ...(system === "fast-paxos" && testbed === "none" && { clients: "near leader" }),
    ...(system === "spanner" && { keys: 1000 }),
    ...(["commit-wait", "spanner"].includes(system) && SHORT_CYCLE),
    ...Object.fromEntries([size.split("=")]),
    ...(bandwidth && { bandwidth }),
    ...(cpuExecute && { cpuExecute }),
    ...(rate ? { rate: Number(rate) } : load && { load }),
  };
}

export const studyAt = (cells: Cells): Study => study(scenario(cells.system, settingsAt(cells)));

/** Returns the default model of a recorded point's metric and its prediction, which may be "unstable" or empty. */
export function predictionAt(
  cells: Cells,
  adjust = (load: WorkloadSpec): WorkloadSpec => load,
): { readonly model: string; readonly predicted: string } {
  if (cells.metric === "") return { model: "", predicted: "" };
  const subject = studyAt(cells);
  const at = { point: {}, system: subject.systemAt({}), workload: adjust(subject.workloadAt({})) };
  for (const spec of defaultModels([at], [cells.metric])) {
    const output = spec.map.find(({ reference }) => referenceText(reference) === cells.metric)?.output;
    if (output === undefined) continue;
    return {
      model: spec.model.id,
      predicted: predict(spec, at).outputs?.[output].toPrecision(5) ?? "unstable",
    };
  }
  return { model: "", predicted: "" };
}

/** Returns the error of the simulated mean relative to the prediction, or NaN if either is missing or both are 0. */
function errorAt({ simulated, predicted }: Cells): number {
  const seen = Number.parseFloat(simulated);
  const expected = Number.parseFloat(predicted);
  return seen / expected - 1;
}

const agrees = (cells: Cells): boolean => Math.abs(errorAt(cells)) <= DEFAULT_TOLERANCE;

const percentText = (error: number): string => `${error > 0 ? "+" : "−"}${Math.abs(100 * error).toFixed(0)}%`;

function missText(cells: Cells): string {
  const { size, bandwidth, load, cpuExecute, simulated, predicted, state } = cells;
  const error = errorAt(cells);
  const zero = Number(simulated) === 0 ? "both are 0" : "model gives 0";
  const ofModel =
    predicted === ""
      ? "no model"
      : predicted === "unstable"
        ? "model unstable"
        : Number.isFinite(error)
          ? percentText(error)
          : zero;
  return `${[size.split("=")[1], bandwidth.replace(/ (.)bit\/s/, "$1"), cpuExecute, load].filter(Boolean).join("/")}: ${simulated === "" ? `simulation: ${state === "steady" ? "no event" : state}` : ofModel}`;
}

/** Tabulates the recorded results on one testbed, with or without a cost of execution, and every miss. */
export function modelGrid(testbed: string, executes = false): string {
  const isShown = (cells: Cells): boolean =>
    cells.testbed === testbed && Boolean(cells.cpuExecute) === executes;
  const points = readCells(GRID_FILE).filter(isShown);
  const systems = [...new Set(points.map(({ system }) => system))]
    .sort((a, b) => (a < b ? -1 : 1))
    .map((name) => points.filter(({ system }) => system === name));
  const hasModel = (own: readonly Cells[]): boolean => own.some(({ model }) => model !== "");
  const listed = (own: readonly Cells[], column: string): string =>
    [...new Set(own.map((cells) => cells[column]))].flatMap((name) => (name ? `\`${name}\`` : [])).join(", ");
  const rows = systems.map((own) => [
    ...["system", "metric", "model"].map((column) => listed(own, column)),
    `${own.filter(agrees).length} of ${own.length}`,
    hasModel(own)
      ? own
          .filter((cells) => !agrees(cells))
          .map(missText)
          .join("; ")
      : "no model",
  ]);
  const planned = gridPoints().filter(isShown);
  const count = (all: readonly Cells[], name: string): number =>
    all.filter(({ system }) => system === name).length;
  const open = planned.filter(({ system }) => count(points, system) < count(planned, system));
  const missing = open.length === 0 ? [] : [`Not fully measured: ${listed(open, "system")}.`];
  const whole = systems.filter((own) => own.filter(agrees).length === count(planned, own[0].system));
  if (points.length === 0) return missing.join();
  return [
    ...missing,
    `Of ${systems.length} systems, ${systems.filter(hasModel).length} show a model, and ${whole.length} agree at every point. In all, ${points.filter(agrees).length} of ${points.length} points agree.`,
    table(["system", "metric", "model", ">agree", "misses"], rows),
  ].join("\n\n");
}
