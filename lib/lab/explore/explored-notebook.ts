/** Generates a notebook that reproduces the study shown in Explore. */

import type { Cell, Notebook } from "../../notebook/notebook-file.ts";
import type { CrashRun } from "../messages.ts";
import { axisName, sliderPoint } from "./axis.ts";
import { type Knob, LOCATIONS, placement, TOLERANCE, type Values } from "./knobs.ts";
import { settingsOf } from "./settings.ts";
import { stayingClients } from "./single-run.ts";
import { targetOf } from "./sizing.ts";
import { sizesOf } from "./sizing-figure.ts";
import { stormRun } from "./storm.ts";
import { Explored } from "./study.ts";
import { outputMap } from "./systems.ts";
import {
  crashedNodes,
  type ExploreState,
  healthChecks,
  measureOf,
  metricOf,
  sizeKnob,
  statedKnobs,
  type Variant,
  variantsOf,
} from "./table.ts";

/** Names that a slider's variable must avoid, because the generated cells or JavaScript use them. */
const TAKEN =
  /^(?:described|system|result|study|scenario|models?|protocol|fault|faults|workload|history|options|clients|crashes|slowest|pauses|own|rate|rows|plot|sizing|default|new|in|for|do|case|class|delete|switch|static|public|interface)$/;

/** Returns the name of a slider's variable, such as `heartbeatInterval` for `heartbeat-interval`. */
function variableOf(name: string): string {
  const camel = name.replace(/[^A-Za-z0-9_]+(.?)/g, (_, letter: string) => letter.toUpperCase());
  return TAKEN.test(camel) ? `${camel}Setting` : camel;
}

/** Generates an object's field whose value is a variable. */
function field(key: string, variable: string): string {
  if (key === variable) return key;
  return `${/^\w+$/.test(key) ? key : JSON.stringify(key)}: ${variable}`;
}

/** Generates the parameters cell. Plain numbers are written as numbers, and other values as strings with units. */
function parameters({ system, values, seed, crash }: ExploreState): string {
  const isSpread = placement(values) !== null;
  const used = [
    ...statedKnobs(system, values).map(({ name }) => name),
    ...Object.values(system.model?.inputs ?? {}),
    ...(isSpread ? ["rtt"] : []),
  ];
  // Drop-down choices are hard-coded in the study instead of becoming notebook parameters. The node count is
  // hard-coded too if it is swept, or if nodes are spread over regions.
  const isParameter = ({ name, choices, shape }: Knob): boolean =>
    used.includes(name) &&
    (choices ?? shape) === undefined &&
    name !== system.axis &&
    !(isSpread && name === "nodes");
  const line = ({ name, dimension }: Knob): string =>
    `let ${variableOf(name)} = ${dimension === "one" ? Number(values[name]) : JSON.stringify(values[name])};`;
  const lines = [...system.knobs.filter(isParameter).map(line), `let seed = ${seed};`];
  return [...lines, ...(crash === null ? [] : [`let crash = ${JSON.stringify(crash)};`])].join("\n");
}

/**
 * Generates an object literal of the settings, with the notebook's parameters in place of slider values.
 *
 * @param code the expressions for some settings
 */
function settingsCode({ system, values }: ExploreState, code: Values = {}): string {
  // A parameter that feeds the model must also reach the simulation, even if its slider was not moved.
  const inputs = Object.values(system.model?.inputs ?? {});
  const settings = settingsOf(system, values, (name) => `<${variableOf(name)}>`, inputs);
  const fields = Object.entries({ ...settings, ...code }).map(([key, value]) => {
    if (key in code) return field(key, code[key]);
    const text = String(value);
    const [, name] = /^<(\w+)>$/.exec(text) ?? [];
    const template = `\`${text.replace(/<(\w+)>/, (_, slider) => `\${${slider}}`)}\``;
    return field(key, name ?? (text.includes("<") ? template : JSON.stringify(text)));
  });
  return fields.length === 0 ? "{}" : `{\n${fields.map((one) => `  ${one},\n`).join("")}}`;
}

/** Generates the call of `compareWith`, or nothing if no model applies. */
function comparisonCode(state: ExploreState, suffix = ""): string {
  const { system, values } = state;
  if (system.model === null || !new Explored(state).hasModel) return "";
  const input = ([key, name]: readonly [string, string]): string => {
    const knob = system.knobs.find((one) => one.name === name);
    if (knob === undefined) return field(key, name);
    if (knob.choices ?? knob.shape) return field(key, JSON.stringify(values[name]));
    if (values[name] === knob.off) return field(key, "0");
    return field(key, name === "nodes" && placement(values) !== null ? values[name] : variableOf(name));
  };
  const map = Object.entries(outputMap(system.model, values) ?? {}).map(([key, to]) => field(key, `"${to}"`));
  const inputs = Object.entries(system.model.inputs ?? {}).map(input);
  const options = [
    `tolerance: ${TOLERANCE}`,
    ...(map.length === 0 ? [] : [`map: { ${map.join(", ")} }`]),
    ...(system.model.inputs === null ? [] : [`inputs: ({ rate }) => ({ ${inputs.join(", ")} })`]),
  ];
  const literal =
    options.length === 1 ? `{ ${options[0]} }` : `{\n${options.map((one) => `    ${one},\n`).join("")}  }`;
  return `\n  .compareWith(${system.file?.model == null ? `models.${system.model.id}` : `model${suffix}`}, ${literal})`;
}

/**
 * Generates the call of `scenario`.
 *
 * @param suffix completes the names under which a user's protocol and model are imported
 */
function scenarioCode(state: ExploreState, suffix = "", code: Values = {}): string {
  const { file, scenario, faults } = state.system;
  const injected = faults === undefined ? "" : `, ${JSON.stringify(faults)}`;
  return `scenario(${file === undefined ? `"${scenario}"` : `protocol${suffix}`}, ${settingsCode(state, code)}${injected})`;
}

/** Generates the calls that sweep a study, compare it, and run it. */
function runCode(state: ExploreState, steps: readonly number[], suffix = ""): string {
  const measure = metricOf(state.values);
  const precise = measure === "commitLatency" ? "" : `, measure: "${measure}"`;
  return `
  .sweep({ ${state.system.axis}: [${steps.join(", ")}] })${comparisonCode(state, suffix)}
  .run({ seed, precision: ${TOLERANCE / 2}${precise} })`;
}

/** Generates the cell that runs the study. A test checks that it gives the same numbers as the page. */
export function studyCode(state: ExploreState, steps: readonly number[]): string {
  const { question, axis } = state.system;
  return `const described = ${scenarioCode(state)};
const system = study(described).systemAt({${axis === "rate" ? "" : ` ${axis}: ${sliderPoint(state.system, state.values)[axis]} `}});
const result = await study({ ...described, title: ${JSON.stringify(question)} })${runCode(state, steps)};
result.table({ measures: ["${metricOf(state.values)}"] })`;
}

/** Generates the import of a user's protocol and model, or nothing for a shipped system. */
function fileImport({ system: { file } }: ExploreState, suffix: string): string {
  if (file === undefined) return "";
  const model = file.model === null ? [] : [`${file.model} as model${suffix}`];
  return `\nimport { ${[`${file.protocol} as protocol${suffix}`, ...model].join(", ")} } from ${JSON.stringify(file.path)};`;
}

/** Returns the suffix of the variables of a line of the chart. The first line has none. */
const suffixOf = (line: number): string => (line === 0 ? "" : String(line + 1));

/** Generates the cell of a further line. It shares the notebook's parameters, except those in which it differs. */
function variantCode(state: ExploreState, line: number, steps: readonly number[]): string {
  const { label, state: variant } = variantsOf(state)[line];
  const shared = parameters(state).split("\n");
  const own = parameters(variant)
    .split("\n")
    .filter((declaration) => !shared.includes(declaration));
  const suffix = suffixOf(line);
  const body = [...own, `return study(${scenarioCode(variant, suffix)})${runCode(variant, steps, suffix)};`];
  return `// ${label}
function simulate${suffix}() {
${body.join("\n").replace(/^/gm, "  ")}
}
const result${suffix} = await simulate${suffix}();
result${suffix}.table({ measures: ["${metricOf(variant.values)}"] })`;
}

const pictureTitle = (state: ExploreState): string =>
  JSON.stringify(`The ${measureOf(state)} at each ${axisName(state.system)}`);

/** Generates the cell that draws several lines in one chart. */
function linesCode(state: ExploreState, count: number): string {
  const lines = variantsOf(state)
    .slice(0, count)
    .map(
      ({ label }, i) =>
        `  ...result${suffixOf(i)}.records().map((row) => ({ ...row, line: ${JSON.stringify(label)} })),\n`,
    );
  return `const rows = [\n${lines.join("")}];
plot(rows, { x: "${state.system.axis}", series: "line", title: ${pictureTitle(state)} })`;
}

/** Generates the cells that find the smallest size that meets a target, and chart it. */
function sizingCells(state: ExploreState): Cell[] {
  const { need, system, values } = state;
  const knob = sizeKnob(system);
  if (need === null || knob === undefined) return [];
  const { name } = knob;
  const { regions = [] } = LOCATIONS[values["place"] as keyof typeof LOCATIONS] ?? {};
  const count = `Math.ceil((nodes - i) / ${regions.length})`;
  const place = `${JSON.stringify(regions)}.slice(0, nodes).map((site, i) => site + "=" + ${count}).join()`;
  const sized = scenarioCode(state, "", regions.length > 0 ? { place } : { [name]: name });
  const options = Object.entries(targetOf(state, need)).map(([key, text]) =>
    field(key, JSON.stringify(text)),
  );
  const search = `const sizing = await study({
  system: ({ ${name} }: { ${name}: number }) => study(${sized.replaceAll("\n", "\n  ")}).systemAt({}),
  workload: study(described).workloadAt({ rate: ${need.rate} }),
})${system.model?.inputs === null ? comparisonCode(state) : ""}
  .size({ ${name}: [${sizesOf(knob).join(", ")}] }, { ${options.join(", ")}, seed });
sizing`;
  return [
    text("how-many", "## How many machines do I need?"),
    code("sizing", search),
    code("sizes", "sizing.plot()"),
  ];
}

function pictureCode(state: ExploreState): string {
  const { axis } = state.system;
  const metric = metricOf(state.values);
  const shown =
    metric === "commitLatency.p99"
      ? ' quantiles: ["p99"],'
      : metric === "commitLatency"
        ? ""
        : ` y: "${metric}",`;
  return `result.plot({ x: "${axis}",${shown} title: ${pictureTitle(state)} })`;
}

/** The number of time buckets in the crash chart. Each shows its slowest operation. */
const BUCKETS = 60;
const RUN_NAMES = ["fault", "protocolNamed", "simulateRun"];

/** Generates a cell that crashes some nodes for a while and plots the maximum latency over time. */
export function crashCode(state: ExploreState, { seconds, rate, lasts, retry }: CrashRun): string {
  const checks = Object.entries(healthChecks(state)).map(([name, value]) => `${name}: ${value}`);
  const settings = checks.length === 0 ? "" : `settings: { ...system.settings, ${checks.join(", ")} }, `;
  const retryOption = retry === null ? "" : `, retry: ${retry}`;
  const staying = stayingClients(new Explored(state))?.map(
    ({ at, share }) => `{ at: ${JSON.stringify(at)}, share: ${share} }`,
  );
  const clientsOption = staying === undefined ? "" : `, clients: [${staying.join(", ")}]`;
  return `const crashes = [${crashedNodes(state).join(", ")}].map((node) => fault.crash({ node, at: crash, lasts: ${lasts} }));
const withCrashes = { ...system, ${settings}faults: crashes };
const clients = { ...study(described).workloadAt({ rate: ${rate} })${clientsOption}, timeout: ${seconds}${retryOption} };
const options = { seed, operations: ${Math.ceil(rate * seconds)}, history: "keep" } as const;
const { history, faults } = simulateRun(protocolNamed(system.protocol), withCrashes, clients, options);
const slowest = Array.from({ length: ${BUCKETS} }, (_, part) => {
  const started = history.filter((one) => Math.floor((one.invoked / ${seconds}) * ${BUCKETS}) === part);
  // An operation that timed out or was rejected has no latency.
  const latencies = started.filter((one) => one.outcome === "ok").map((one) => one.completed - one.invoked);
  return { x: ((part + 0.5) * ${seconds}) / ${BUCKETS}, y: Math.max(0, ...latencies) };
}).filter(({ y }) => y > 0);
seriesFigure({
  title: "Maximum latency around a crash",
  subtitle: "Failed operations: " + history.filter((one) => one.outcome !== "ok" && Number.isFinite(one.completed)).length,
  x: { name: "time", dimension: "time" },
  y: { name: "client latency", dimension: "time", scale: "log" },
  series: [{ simulated: slowest }],
  knees: faults.spans.slice(0, 1).map(({ from }) => ({ x: from, label: "crash" })),
})`;
}

/** Generates a cell that pauses all servers briefly and reports the recovery time. */
export function stormCode(state: ExploreState): string {
  const { settings, at, lasts, rate, operations } = stormRun(state);
  const retrying = Object.entries(settings).map(([name, value]) => `${name}: ${value}`);
  return `const pauses = Array.from({ length: servers }, (_, i) => fault.pause({ node: i + 1, at: ${at}, lasts: ${lasts} }));
const withPauses = { ...system, settings: { ...system.settings, ${retrying.join(", ")} }, faults: pauses };
const { own } = simulateRun(protocolNamed(system.protocol), withPauses, workload.poisson(${rate}), {
  seed,
  operations: ${operations},
  moments: ["recoveredAfterPause"],
});
// Seconds until the service recovered, or Infinity if it did not recover in this run.
own["recoveredAfterPause"]`;
}

/** Creates a notebook that uses the Protolab kernel. */
export const newNotebook = (cells: readonly Cell[]): Notebook => ({
  nbformat: 4,
  nbformat_minor: 5,
  metadata: {
    kernelspec: { display_name: "Protolab (TypeScript)", language: "typescript", name: "protolab" },
    language_info: { file_extension: ".ts", mimetype: "text/typescript", name: "typescript" },
  },
  cells,
});

const code = (id: string, source: string, tags?: readonly string[]): Cell => ({
  cell_type: "code",
  id,
  metadata: tags === undefined ? {} : { tags },
  source,
  execution_count: null,
  outputs: [],
});

const text = (id: string, source: string): Cell => ({ cell_type: "markdown", id, metadata: {}, source });

const FIRST_SWEEP = `import { scenario, study } from "protolab";

// Describe the system once. "npx protolab protocols raft" lists its settings.
const raft = scenario("raft", { rtt: "2 ms", payload: "16 kB" });

// Simulate every combination, and derive closed forms for the latency and the load.
const result = await study(raft)
  .sweep({ nodes: [3, 5, 9], bandwidth: ["400 Mbit/s", "1 Gbit/s"], rate: [30, 120, 200] })
  .compareWith("derived")
  .run({ seed: 1 });

// A cell shows its last value: here the figure, the formulas, and how far they are off.
result.overview();`;

/** Creates a notebook with a sweep, its closed forms, and their figure. */
export const sweepNotebook = (): Notebook =>
  newNotebook([
    code("sweep", FIRST_SWEEP),
    code("table", "// The numbers, with their confidence intervals\nresult;"),
  ]);

/** Creates a notebook that only imports Protolab. */
export const emptyNotebook = (): Notebook =>
  newNotebook([code("import", 'import { scenario, study } from "protolab";'), code("first", "")]);

/**
 * Generates the notebook for a state of Explore.
 *
 * @param rates the request rates or node counts that the page simulated
 * @param crash the parameters of the crash timeline, if the page shows one
 * @param others the rates of each further line of the chart
 */
export function exploredNotebook(
  state: ExploreState,
  rates: readonly number[],
  crash: CrashRun | null = null,
  others: readonly (readonly number[])[] = [],
): Notebook {
  const { question } = state.system;
  const lines = variantsOf(state).slice(0, 1 + others.length);
  const isShipped = ({ state: line }: Variant): boolean =>
    line.system.file?.model == null && comparisonCode(line) !== "";
  const names = [
    ...(lines.some(isShipped) ? ["models"] : []),
    ...(lines.length > 1 ? ["plot"] : []),
    "scenario",
    "study",
    ...(crash === null && state.storm === null ? [] : RUN_NAMES),
    ...(crash === null ? [] : ["seriesFigure"]),
    ...(state.storm === null ? [] : ["workload"]),
  ];
  names.sort((a, b) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1));
  const crashed =
    crash === null
      ? []
      : [text("what-if", "## What if a node crashes?"), code("crash", crashCode(state, crash))];
  const stormed =
    state.storm === null
      ? []
      : [text("what-if-all", "## What if all servers pause briefly?"), code("storm", stormCode(state))];
  return newNotebook([
    text(
      "question",
      `# ${question}\n\n**Answer.** Run all cells. The table shows the simulated results. If the system has a model, it also shows the predictions and whether they agree.`,
    ),
    code(
      "import",
      `import { ${names.join(", ")} } from "protolab";${lines.map((line, i) => fileImport(line.state, suffixOf(i))).join("")}`,
    ),
    code("parameters", parameters(crash === null ? { ...state, crash } : state), ["parameters"]),
    code("study", studyCode(state, rates)),
    ...lines.slice(1).map((_, i) => code(`study${suffixOf(i + 1)}`, variantCode(state, i + 1, others[i]))),
    code("picture", lines.length > 1 ? linesCode(state, lines.length) : pictureCode(state)),
    ...sizingCells(state),
    ...crashed,
    ...stormed,
  ]);
}
