/** Generates a notebook that reproduces the study shown in Explore. */

import type { Cell, Notebook } from "../notebook/notebook-file.ts";
import { protocolName, settingsOf } from "./explore-settings.ts";
import {
  crashedNodes,
  type ExploreState,
  healthChecks,
  type Knob,
  measureOf,
  placement,
  TOLERANCE,
} from "./explore-table.ts";
import type { CrashRun } from "./messages.ts";
import { stormRun } from "./storm.ts";

/** Generates the parameters cell. Integers are written as numbers, and other values as strings with units. */
function parameters({ system, values, seed, crash }: ExploreState): string {
  // Drop-down choices are hard-coded in the study instead of becoming notebook parameters. If nodes are
  // spread over regions, the node count is hard-coded too.
  const hardCoded = [
    "place",
    "policy",
    "serviceScv",
    "shows",
    ...(values["place"] === undefined || placement(values) === null ? [] : ["nodes"]),
  ];
  const line = ({ name, whole }: Knob): string =>
    `let ${name} = ${whole ? values[name] : JSON.stringify(values[name])};`;
  const lines = [
    ...system.knobs.filter(({ name }) => !hardCoded.includes(name)).map(line),
    `let seed = ${seed};`,
  ];
  return [...lines, ...(crash === null ? [] : [`let crash = ${JSON.stringify(crash)};`])].join("\n");
}

/** Generates an object literal of the settings, with the notebook's parameters in place of slider values. */
function settingsCode({ system, values }: ExploreState): string {
  const fields = Object.entries(settingsOf(system, values, (name) => `<${name}>`)).map(([key, value]) => {
    const text = String(value);
    const [, name] = /^<(\w+)>$/.exec(text) ?? [];
    if (name !== undefined) return name === key ? key : `${key}: ${name}`;
    return `${key}: ${text.includes("<") ? `\`${text.replace(/<(\w+)>/, (_, slider) => `\${${slider}}`)}\`` : JSON.stringify(text)}`;
  });
  return `{\n${fields.map((field) => `  ${field},\n`).join("")}}`;
}

function comparisonCode({ system, values }: ExploreState): string {
  const tolerance = `tolerance: ${TOLERANCE}`;
  if (system.builder === "station")
    return `{
    ${tolerance},
    map: { commitLatency: "responseTime" },
    inputs: ({ rate }) => ({ arrivalRate: rate, serviceTime, servers }),
  }`;
  return `{ ${tolerance}${values["shows"] === "p99" ? ', map: { "commitLatency.p99": "commitLatencyQuantile" }' : ""} }`;
}

/** Generates the cell that runs the study. A test checks that it gives the same numbers as the page. */
export function studyCode(state: ExploreState, rates: readonly number[]): string {
  const { model, question } = state.system;
  const measure = state.values["shows"] === "p99" ? "commitLatency.p99" : "commitLatency";
  const precise = measure === "commitLatency" ? "" : `, measure: "${measure}"`;
  return `const described = scenario("${protocolName(state.system)}", ${settingsCode(state)});
const system = study(described).systemAt({});
const result = await study({ ...described, title: ${JSON.stringify(question)} })
  .sweep({ rate: [${rates.join(", ")}] })
  .compareWith(models.${model}, ${comparisonCode(state)})
  .run({ seed, precision: ${TOLERANCE / 2}${precise} });
result.table({ measures: ["${measure}"] })`;
}

/** The number of time buckets in the crash chart. Each shows its slowest operation. */
const BUCKETS = 60;
const RUN_NAMES = ["fault", "protocolNamed", "simulateRun", "workload"];

/** Generates a cell that crashes some nodes for a while and plots the maximum latency over time. */
export function crashCode(state: ExploreState, { seconds, rate, lasts, retry }: CrashRun): string {
  const checks = Object.entries(healthChecks(state.values)).map(([name, value]) => `${name}: ${value}`);
  const settings = checks.length === 0 ? "" : `settings: { ...system.settings, ${checks.join(", ")} }, `;
  const payload = state.values["payload"] === undefined ? "" : "payload, ";
  const retryOption = retry === null ? "" : `, retry: ${retry}`;
  return `const crashes = [${crashedNodes(state).join(", ")}].map((node) => fault.crash({ node, at: crash, lasts: ${lasts} }));
const withCrashes = { ...system, ${settings}faults: crashes };
const clients = workload.poisson(${rate}, { ${payload}timeout: ${seconds}${retryOption} });
const options = { seed, operations: ${Math.ceil(rate * seconds)}, history: "keep" } as const;
const { history, faults } = simulateRun(protocolNamed(system.protocol), withCrashes, clients, options);
const slowest = Array.from({ length: ${BUCKETS} }, (_, part) => {
  const started = history.filter((one) => Math.floor((one.invoked / ${seconds}) * ${BUCKETS}) === part);
  const latencies = started.map((one) => one.completed - one.invoked).filter(Number.isFinite);
  return { x: ((part + 0.5) * ${seconds}) / ${BUCKETS}, y: Math.max(0, ...latencies) };
}).filter(({ y }) => y > 0);
seriesFigure({
  title: "Maximum latency around a crash",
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

/**
 * Generates the notebook for a state of Explore.
 *
 * @param rates the rates that the page simulated, in operations per second
 * @param crash the parameters of the crash timeline, if the page shows one
 */
export function exploredNotebook(
  state: ExploreState,
  rates: readonly number[],
  crash: CrashRun | null = null,
): Notebook {
  const { question } = state.system;
  const measure = measureOf(state);
  const text = (id: string, source: string): Cell => ({ cell_type: "markdown", id, metadata: {}, source });
  const code = (id: string, source: string, tags?: readonly string[]): Cell => ({
    cell_type: "code",
    id,
    metadata: tags === undefined ? {} : { tags },
    source,
    execution_count: null,
    outputs: [],
  });
  const names = [
    "models",
    "scenario",
    "study",
    ...(crash === null && state.storm === null ? [] : RUN_NAMES),
    ...(crash === null ? [] : ["seriesFigure"]),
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
      `# ${question}\n\n**Answer.** Run all cells. The table shows the simulated results, the model's predictions, and whether they agree.`,
    ),
    code("import", `import { ${names.join(", ")} } from "protolab";`),
    code("parameters", parameters(crash === null ? { ...state, crash } : state), ["parameters"]),
    code("study", studyCode(state, rates)),
    code(
      "picture",
      `result.plot({ x: "rate",${state.values["shows"] === "p99" ? ' quantiles: ["p99"],' : ""} title: ${JSON.stringify(`The ${measure} at each request rate`)} })`,
    ),
    ...crashed,
    ...stormed,
  ]);
}
