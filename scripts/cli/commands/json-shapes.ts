/**
 * Declares the fields of each command's `--json` output. The manual prints these shapes, and a test checks
 * them against the real output.
 *
 * Numbers are in SI units. The notation is:
 * - `name`: a number, string, boolean, or null
 * - `name?`: an optional field
 * - `NAME`: any number of keys with arbitrary names
 * - `[]`: an array of plain values
 * - `{…}`: an object that echoes the input, whose fields are not listed
 */

/**
 * One JSON output format of a command. The pair holds the condition under which the format applies (empty for
 * the default), and the list of fields.
 */
export type JsonShape = readonly [when: string, shape: string];

const INTERVAL = "mean, low, high, halfWidth, level, n";
const QUANTILES = `quantiles: { LABEL: { ${INTERVAL} } }`;

const WARNINGS =
  "warnings: [{ kind, code?, message, finding?, metrics?: [], fraction?, at?: { label, point?: { PARAMETER }, message } }]";
const CAVEATS = `${WARNINGS}, assumptions: []`;
const BOTTLENECK = `bottleneck: { resource, utilization: { ${INTERVAL} }, demand }`;
const CONFIGURATIONS =
  "configurations?: [{ files: [], sections: [], read: [{ file, line, setting, value }], ignored: [{ file, line, name, reason }], notes: [], warnings: [] }]";
const FILES = "files: [], skipped: [], removed?: [], stale?: [], backups?: []";
const DIAGNOSIS = `${WARNINGS}, ${BOTTLENECK}, unfinished: { MEASURE }`;

const SITES = `[{ site, mean: { predicted, simulated: { ${INTERVAL} }, error }, p50, p99 }]`;
const FORMULA = "text, latex, exact";
const PATH = `{ ${FORMULA}, critical, messageDelays, syncs }`;
const LOAD =
  "{ messages, busiestBytes, roles: [{ role, uniform, bytesSent, bytesReceived, cpuTime, workerTime, syncs }] }";
const EQUATION =
  "{ text, latex, definitions: [{ text, latex }], hasIndexes, solution: { text, latex, definitions: [{ text, latex }], value, isUnrounded } }";
const AT_VALUE = "value, predicted, simulated: { mean, low, high }";
const CROSSOVER_SIDE = "{ predicted, simulated: { mean, low, high }, overloaded }";

const MODEL =
  "{ name, title, cites: [], assumes: [], ignores: [], readsSystem, protocols: [], inputs: [{ name, symbol, unit, meaning, domain, default }], " +
  "between: [{ name, symbol, unit, meaning }], outputs: [{ name, symbol, unit, meaning }], requires: [], stable: [], " +
  "equations: [], latex }";

const PROTOCOL =
  "{ name, title, source, promises, assumes, leavesOut, entry, " +
  "parameters: [{ name, kind, unit, default, domain, meaning, source }], models: [], messages: [], always: [], sometimes: [], moments: [], " +
  "measures: [{ name, unit, title, meaning }] }";

const COMPARED =
  "predictions: [{ model, outputs: { OUTPUT }, unstable, inapplicable, overBudget?, notRepresented: [], ignoredSettings?: [] }], " +
  "comparisons: [{ model, measure, prediction, unstable, error, verdict, notRepresented: [] }], ";

const SIMULATED =
  `{ protocol, seed, settings: { SETTING: { text, default } }, system: {…}, workload: {…}, state, reason, ${DIAGNOSIS}, assumptions: [], ${CONFIGURATIONS}, replications, ` +
  `operations, duration?, warmUp, warmUpUntil?, isSpread?, precisionReached, requests, answers, refused, unanswered, starved?, measures: { MEASURE: { unit, ${INTERVAL}, ${QUANTILES} } }, endpoints?: { ENDPOINT: { unit, ${INTERVAL}, ${QUANTILES} } }, unadjusted?: { MEASURE: { ${INTERVAL} } }, ` +
  COMPARED +
  "utilisation: { unit, cpu: [], egress: [], ingress: [], disk: [] }, messages: { unit, perOperation, byKind: { KIND } }, " +
  "audits: { checked, hold, laws: [] }, seen: [], outcome: { NAME } }";

const MEASURES = `{ MEASURE: { ${INTERVAL}, ${QUANTILES} } }`;
const ROW =
  `{ point: { PARAMETER }, key, state, reason, ${DIAGNOSIS}, measures: ${MEASURES}, transient: ${MEASURES}, replications, runRanges?: { MEASURE: [] }, unadjusted?: { MEASURE: { ${INTERVAL} } }, operations, duration?, warmUpUntil?, isSpread?, ` +
  "warmUp, precisionReached, missesEvents?, ended: { ok, failed, unknown }, requests, answers, refused, unanswered, starved?, " +
  COMPARED +
  `attribution: { parts: { PART: { ${INTERVAL} } }, model: { MODEL: { PART } }, untraced, sumError }, judged, seen: [], ` +
  "quantities?: { MEASURE: {…} }, kept?: {…}, system: {…}, workload: {…} }";

const MEASUREMENTS =
  "measurements?: [{ point: { PARAMETER }, metric, mean, low, high, count, label, fitted?, simulated, error, predictions: [{ model, prediction, error }] }], measurementNotes?: [], calibrations?: [{ settings: { SETTING }, distributions?: {…}, metric, target, simulated, points: [{ PARAMETER }], text?, experiment?: { protocol, nodes, digest, settingNames?: [] } }]";

const STUDY =
  "{ format, study, title, complete, points, settings: { seed, precision, level, minReplications, maxReplications, operations, duration?, minOperations?, warmUp, warmUpRule?: { rule, operations? }, " +
  "attribution, histories, quantiles: [], maxEvents, measures: [], commonRandomNumbers, controlVariate?, maxPoints }, units: { NAME }, " +
  "hasDefaultMeasures?, setup?: [{ name, text, value?, unit?, system?, isImplied?, isComputed?, isFitted?, hasNoDistance?, isStated? }], " +
  `compared: [{ model, title, label?, text?, latex?, tolerance: {…}, map: { MEASURE }, tolerances: { MEASURE } }], notes: [{ code, text, model? }], ${CAVEATS}, ${CONFIGURATIONS}, ${MEASUREMENTS}, standalone: {…}, rows: [${ROW}], ${FILES} }`;

const CORNER = `{ at: { PARAMETER }, value: { ${INTERVAL} }, reason }`;
const RANGE_END = `{ at, value: { ${INTERVAL} }, change: { ${INTERVAL} }, reason }`;

const TALLY = "tried, violations, first, violation: { kind, name, detail }, undecided, sometimes: { EVENT }";

/** The fields of each command's JSON output. Commands not listed here have no documented `--json` output. */
export const JSON_SHAPES: Readonly<Record<string, readonly JsonShape[]>> = {
  models: [
    ["", `[${MODEL}]`],
    ["with a name", "one such object, not a list"],
  ],
  protocols: [
    ["", `[${PROTOCOL}]`],
    ["with a name", "one such object, not a list"],
  ],
  import: [
    [
      "",
      "{ formats: [], traces, spans, rate, calls: [{ from, to, perRequest }], " +
        `rows: [{ endpoint, traces, tracedMean, tracedP99, simulatedMean: { ${INTERVAL} }, simulatedP99: { ${INTERVAL} } }], ` +
        `model: { capacity, bottleneck, latency, resources: [{ resource, utilization }] }, facts: {…}, ${CAVEATS}, files: [] }`,
    ],
  ],
  model: [
    [
      "",
      "{ model, inputs: { INPUT: { value, unit, set } }, outputs: { OUTPUT: { value, unit } }, equations: [], assumes: [] }",
    ],
    [
      "with --grid",
      "{ model, units: { NAME }, rows: [{ point: { INPUT }, outputs: { OUTPUT }, stable, reason }] }",
    ],
  ],
  fit: [
    [
      "latency",
      "{ count, mean, p50, p90, p99, p999, greatest, laws: [{ law, distance, p99Error, setting }], notes: [] }",
    ],
    [
      "usl",
      "{ single, contention, coherency, peakNodes, intervals: { CONSTANT: { low, high } }, atBound: [], points: [{ nodes, throughput, fitted, error }], notes: [] }",
    ],
    ["a product", "{ product, measured: [], settings: { SETTING }, warnings: [] }"],
    ["with --to", STUDY],
    ["vllm", "{ product, measured: [], settings: { SETTING }, errors: [], notes: [] }"],
  ],
  simulate: [["", SIMULATED]],
  size: [
    [
      "",
      "{ answer: { PARAMETER }, confidence, cost, formula: { model, title, value, note, ignores: [] }, text, reasons: [], " +
        `scenarios: [{ scenario, crashed: [], needs, added: [], measured }], ${CAVEATS}, headline, ` +
        `tried: [{ point: { PARAMETER }, scenario, meets, doubt, state, operations, lost, ${BOTTLENECK}, measured: { MEASURE: { mean, low, high } } }], seed }`,
    ],
  ],
  sensitivity: [
    [
      "",
      `{ text, effects: [{ parameter, measure, from: ${RANGE_END}, to: ${RANGE_END}, swing: { ${INTERVAL} } }], ` +
        `together: { lowest: ${CORNER}, highest: ${CORNER} }, ` +
        `shares: [{ parameter, firstOrder: { ${INTERVAL} }, total: { ${INTERVAL} } }], ` +
        `at: { PARAMETER }, models: [], ${CAVEATS}, level, seed }`,
    ],
  ],
  difference: [
    [
      "",
      `{ text, designs: [{ design, state, reason, replications, goodput: { ${INTERVAL} }, lost, ${BOTTLENECK}, ${WARNINGS}, measures: { MEASURE: { ${INTERVAL} } } }], ` +
        `differences: [{ design, than, measure, difference: { ${INTERVAL}, varianceReduction } }], ${CAVEATS}, level, seed }`,
    ],
  ],
  place: [
    [
      "",
      `{ headline, minimize, rows: [{ system, rank, placement: [], leader, sites: ${SITES}, failure: { region, sites: ${SITES} }, critical: [], evaluated, exhaustive }], ${CAVEATS}, seed }`,
    ],
  ],
  derive: [
    [
      "",
      `{ protocol, title, request, latency: { ${FORMULA}, write: ${PATH}, read, slowPath, wait: [{ text, latex }] }, ` +
        `geography: { formulas: [{ kind, share, text, latex, parts: [{ text, latex }], nodes: [], onlyFor?: [] }], sites: ${SITES}, needsTimeout, miss }, ` +
        `load: { text, latex, write: ${LOAD}, read, batched, fromNodes }, capacity: { ${FORMULA}, bottleneck }, items, symbols: [{ name, text, latex, meaning }], ` +
        `validation: { text, fits, tolerance, within, total, points: [{ inputs: { INPUT }, utilization, predicted, simulated: { ${INTERVAL} }, error, within, idleError }], ` +
        "capacity: { fits, tolerance, within, total, points: [{ inputs: { INPUT }, predicted, simulated, error, within }] } }, " +
        `at: { commitLatency, capacity, rate, utilization, simulated: { ${INTERVAL} }, error }, ${CAVEATS}, seed }`,
    ],
    [
      "--per-request",
      `{ title, rows: [{ role, quantity, simulated: { mean, low, high }, formula: { ${FORMULA} }, predicted, error }], ${CAVEATS} }`,
    ],
  ],
  holds: [
    [
      "",
      `{ text, details: [], holds, boundaries: [{ parameter, holds, inside: { PARAMETER }, outside: { PARAMETER }, beyond, ${BOTTLENECK} }], ` +
        "missed: [{ point: { PARAMETER }, component, basis, simulated, baseline, missing }], " +
        `rows: [{ point: { PARAMETER }, load, verdict, reason, state, predicted, simulated: { ${INTERVAL} }, error, ${BOTTLENECK}, runs, operations }], ` +
        `model, measure, tolerance, operations, ${CAVEATS}, level, seed }`,
    ],
  ],
  crossover: [
    [
      "",
      `{ text, details: [], crossings: [{ below, above, status, predicted, simulated: { low, high }, equation?: ${EQUATION} }], ` +
        `rows: [{ value, first: ${CROSSOVER_SIDE}, second: ${CROSSOVER_SIDE}, difference: { mean, low, high }, expected, winner }], ` +
        `sides: [{ name, model }], parameter, measure, operations, ${CAVEATS}, level, seed }`,
    ],
  ],
  best: [
    [
      "",
      `{ text, details: [], confirmed, rows: [{ point: { PARAMETER }, ${AT_VALUE}, preferred, status, neighbors: [{ ${AT_VALUE}, overloaded }], equation: ${EQUATION} }], ` +
        `parameter, measure, tolerance, operations, ${CAVEATS}, level, seed }`,
    ],
  ],
  day: [
    [
      "",
      `{ protocol, requests, length, simulated, pieceLength, runs, isFull, summary, billed, ${CAVEATS}, measures: { MEASURE: { title, unit, ${INTERVAL} } }, ` +
        `parts: [{ name, share, pieces, simulated, rate, clientLatency: { ${INTERVAL} }, p99, lostShare, busiestAt }], timeline: [{ at, clientLatency, lostShare }], seed }`,
    ],
  ],
  sweep: [["", STUDY]],
  collect: [["", STUDY]],
  notebook: [["", "[{ notebook, ok, error, seconds, findings: [], files: [], results?: { RESULT } }]"]],
  export: [["", `{ ${FILES} }`]],
  explain: [["", "{ summary, events: [{ time, at, trigger, actions: [], state }] }"]],
  check: [
    [
      "",
      `[{ protocol, mutant, nodes, settings: { SETTING }, from, walks: { ${TALLY} }, schedules: { ${TALLY}, stuck, firstStuck } }]`,
    ],
    ["with --seed", "{ seed, hash, violation: { kind, name, detail }, actions: [] }"],
    [
      "with --schedule",
      "{ seed, hash, faults: [], clients: [], violation: { kind, name, detail }, undecided, unserved: [] }",
    ],
  ],
  reproduce: [
    ["", "[{ table, case, measure, published, ours, low, high, tolerance, verdict, note? }]"],
    ["with --list", "[{ table, tried, tolerance, evidence }]"],
  ],
};

/** Notes on the JSON output that the lists of fields cannot express, such as units. */
const NOTES: Readonly<Record<string, string>> = {
  sweep: 'The field "units" gives the unit of each swept parameter and metric.',
  collect: 'The field "units" gives the unit of each swept parameter and metric.',
  reproduce: `The field "measure" holds the metric's name, followed by its unit in brackets.`,
  model: 'The field "set" is false for an input that has its default value.',
};

const WIDTH = 96;
const INDENT = "  ";

/**
 * Returns the JSON section of a command's reference, or an empty string if the command has no documented
 * JSON output.
 */
export function jsonHelp(command: string): string {
  if (!Object.hasOwn(JSON_SHAPES, command)) return "";
  const lines = JSON_SHAPES[command].flatMap(([when, shape]) => [
    ...(when === "" ? [] : [`${when}:`]),
    ...wrapped(shape),
  ]);
  const note = Object.hasOwn(NOTES, command) ? wrapped(NOTES[command]) : [];
  return [
    "",
    "JSON output (SI units; an UPPERCASE key is a placeholder for any name; ? marks an optional field):",
    ...[...lines, ...note].map((line) => INDENT + line),
    "",
  ].join("\n");
}

function wrapped(text: string): string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    if (line !== "" && line.length + 1 + word.length > WIDTH) {
      lines.push(line);
      line = "";
    }
    line += line === "" ? word : ` ${word}`;
  }
  return [...lines, line];
}
