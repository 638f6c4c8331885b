/** Keeps the models that were defaults in a release in exports, because scripts and papers refer to their names. */
import { isActive } from "../../core/spec/features.ts";
import { type CompareSpec, predict } from "../../measure/comparison/comparison.ts";
import { POOL_SETTINGS } from "../../measure/comparison/major-gap.ts";
import { chooseModels, specOf } from "../../measure/comparison/model-choice.ts";
import { shippedModel } from "../../measure/comparison/protocol-formulas.ts";
import { compare } from "../../measure/comparison/verdicts.ts";
import type { Estimates } from "../../measure/estimation/estimates.ts";
import { unservedShare } from "../../measure/estimation/requests.ts";
import { LATENCY_NAMES, protocolsOf, referenceText } from "../../measure/metrics/metrics.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";

/** The model that each default model has replaced. */
const PREDECESSORS: Readonly<Record<string, string>> = {
  epaxosWanCommit: "leaderlessCommitLatency",
  naturalBatchLatency: "leaderCommitLatency",
  quorumStoreLatency: "consistencyPrice",
  twoPhaseCommitFlow: "twoPhaseCommitLatency",
};

/** The default models of closed loops that replaced `rttPlusFsync`. */
const CLOSED_SUCCESSORS = ["leaderCommitLatency", "naturalBatchLatency"];

/** The default model of each protocol whose model has since been given a narrower domain. */
const NARROWED: Readonly<Record<string, string>> = { narwhal: "narwhalLatency", log: "logCommitLatency" };

const SINCE_9E1ACF9 = [
  ...Object.keys(POOL_SETTINGS),
  "unequal machines",
  "users who share a batch",
  "reads that bypass the log",
];
const SINCE_8065473 = [...SINCE_9E1ACF9, "faults", "one fsync per record"];
const BATCHES = ["batching", "batches of a busy leader"];
const SINCE_53764D1 = [...SINCE_8065473, "forwarding", "concurrent proposers", ...BATCHES];

const isClosed = ({ workload }: StudyRow): boolean => workload.arrivals.process === "closed";

/** Returns the default models that were compared before some omission ruled them out. */
function withdrawnModels({ rows, facts }: ResultData): CompareSpec[] {
  if (!facts.notes?.some(({ code }) => code === "no-model")) return [];
  const named = [...LATENCY_NAMES, ...facts.measures.map(referenceText)];
  const metrics = [...new Set([...named, ...(rows.some(isClosed) ? ["throughput"] : [])])];
  const narrowed = protocolsOf(rows).filter((protocol) => protocol in NARROWED);
  return [
    ...[SINCE_9E1ACF9, SINCE_8065473, SINCE_53764D1].flatMap((tolerated) =>
      chooseModels(rows, () => metrics, tolerated),
    ),
    ...narrowed.map((protocol) => specOf(shippedModel(NARROWED[protocol]), [protocol], metrics)),
  ];
}

function predecessorsOf(spec: CompareSpec, rows: readonly StudyRow[]): CompareSpec[] {
  const own = rows.filter(({ system }) => spec.protocols?.includes(system.protocol));
  if (own.length === 0) return [];
  const wasIdle = CLOSED_SUCCESSORS.includes(spec.model.id) && own.some(isClosed);
  const wasLeader =
    spec.model.id === "routedCommitLatency" &&
    own.some(
      ({ system, workload }) =>
        isActive("reads that bypass the log", system, workload) || system.network.placement.length === 1,
    );
  const ids = [
    PREDECESSORS[spec.model.id] ?? [],
    wasIdle ? "rttPlusFsync" : [],
    wasLeader ? "leaderCommitLatency" : [],
  ].flat();
  return ids.map(shippedModel).map((model) => ({
    ...spec,
    model,
    inputs: null,
    map: spec.map.filter(({ output }) => output in model.outputs),
  }));
}

/** Joins the comparisons with one model, so that they cover the protocols and metrics of both. */
function joined(first: CompareSpec | undefined, second: CompareSpec): CompareSpec {
  if (first?.protocols === undefined) return first ?? second;
  const known = first.map.map(({ reference }) => referenceText(reference));
  return {
    ...first,
    protocols: [...new Set([...first.protocols, ...(second.protocols ?? [])])],
    map: [...first.map, ...second.map.filter(({ reference }) => !known.includes(referenceText(reference)))],
  };
}

/**
 * Returns the result with the replaced and withdrawn models after the compared ones, and with their predictions. A
 * prediction that an omission rules out keeps its reason in `inapplicable`, so that no verdict is exported for it.
 */
export function withReleasedModels(result: ResultData): ResultData {
  const { compared } = result.study;
  const withdrawn = withdrawnModels(result);
  const former = [
    ...withdrawn,
    ...[...compared, ...withdrawn].flatMap((spec) => predecessorsOf(spec, result.rows)),
  ];
  if (former.length === 0) return result;
  const added = new Map<string, CompareSpec>();
  const all = new Map(compared.map((spec) => [spec.model.id, spec]));
  for (const spec of former)
    for (const specs of [added, all]) specs.set(spec.model.id, joined(specs.get(spec.model.id), spec));
  return Object.create(result, {
    study: { value: Object.create(result.study, { compared: { value: [...all.values()] } }) },
    rows: { value: result.rows.map((row) => [...added.values()].reduce(withModel, row)) },
  }) as ResultData;
}

function withModel(row: StudyRow, spec: CompareSpec): StudyRow {
  const isOwn = ({ model }: { readonly model: string }): boolean => model === spec.model.id;
  const known = row.comparisons
    .filter((one) => isOwn(one) && one.verdict !== null)
    .map(({ measure }) => measure);
  const map = spec.map.filter(({ reference }) => !known.includes(referenceText(reference)));
  if (map.length === 0) return row;
  const strict = predict(spec, row);
  const prediction = strict.inapplicable === null ? strict : predict(spec, row, [...SINCE_53764D1, "reads"]);
  if (prediction.inapplicable !== null) return row;
  const measured = Object.entries(row.measures ?? {}).filter(([, estimate]) => estimate !== null);
  const comparisons = compare({ ...spec, map }, prediction, {
    state: row.state,
    estimates: Object.fromEntries(measured) as Estimates,
    unserved: unservedShare(row, row.system),
  });
  return {
    ...row,
    predictions: [
      { ...prediction, inapplicable: strict.inapplicable },
      ...row.predictions.filter((one) => !isOwn(one)),
    ],
    comparisons: [...comparisons, ...row.comparisons.filter((one) => !isOwn(one) || one.verdict !== null)],
  };
}
