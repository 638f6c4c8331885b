/**
 * Fills in the sections of the manual that are generated from code and committed measurements.
 *
 * A generated section lies between the comments `<!-- npm run docs: NAME -->` and `<!-- end -->`. Everything
 * else is written by hand.
 */

import { readdirSync, readFileSync } from "node:fs";
import { codePath } from "../../../lib/files/package-paths.ts";
import { LOAD_METRICS } from "../../../lib/measure/metrics/load-metrics.ts";
import {
  accuracySummary,
  directions,
  headlineVariants,
  measuredTables,
  randomSystems,
  realSystems,
  reproducedMisses,
  reproducedTables,
  reproducedTotals,
} from "./accuracy.ts";
import { closedFormsGrid } from "./closed-grid.ts";
import { commandList, commandSections } from "./commands.ts";
import { countedCoverageTable, coverageTable, yardstickTable } from "./coverage.ts";
import { formulaFunctions } from "./formula-functions.ts";
import { gallery } from "./gallery.ts";
import { headlines } from "./headlines.ts";
import { knownBugs } from "./known-bugs.ts";
import { chartOptions, fieldsOf, membersOf, publicNames } from "./library.ts";
import { measureTable } from "./measures.ts";
import { modelGrid } from "./model-grid.ts";
import { formulaTopics, modelList, modelSections, questionTable } from "./models.ts";
import { dataTypes, limitTable } from "./options.ts";
import { productSections } from "./products.ts";
import { protocolList, protocolSettings, simulateSettings } from "./protocols.ts";
import { engineTable, missTable, speedTables, waitTable } from "./speed.ts";
import { storyTable } from "./stories.ts";
import { warningTables } from "./warnings.ts";

const GENERATORS: Readonly<Record<string, () => string>> = {
  headlines,
  "accuracy summary": accuracySummary,
  "headline variants": headlineVariants,
  directions,
  gallery,
  stories: storyTable,
  "protocol list": protocolList,
  "protocol settings": protocolSettings,
  products: productSections,
  "simulate settings": simulateSettings,
  "formula list": modelList,
  "formula questions": questionTable,
  ...Object.fromEntries(formulaTopics().map((topic) => [`${topic} formulas`, () => modelSections(topic)])),
  "command list": commandList,
  commands: commandSections,
  measures: () => measureTable(),
  "load metrics": () => measureTable(Object.keys(LOAD_METRICS)),
  "known bugs": knownBugs,
  "random systems": randomSystems,
  "reproduced totals": reproducedTotals,
  "reproduced tables": reproducedTables,
  "consensus accuracy": () => measuredTables(/^(bft_wan|pbft|tendermint)_/),
  "reproduced misses": reproducedMisses,
  "default models": () => modelGrid("none"),
  "closed forms": closedFormsGrid,
  "default models on lan": () => modelGrid("lan"),
  "default models on regions": () => modelGrid("regions"),
  "default models with execution": () => modelGrid("none", true),
  "default models with execution on lan": () => modelGrid("lan", true),
  "formula functions": formulaFunctions,
  coverage: coverageTable,
  yardstick: yardstickTable,
  warnings: warningTables,
  "counted coverage": countedCoverageTable,
  speeds: speedTables,
  waits: waitTable,
  "missed goals": missTable,
  engines: engineTable,
  "real systems": realSystems,
  "public names": publicNames,
  "own protocol": () => `\`\`\`ts\n${readPage("scripts/cli/new-project/my-store.ts")}\`\`\``,
  "network builders": () => membersOf("network", "disk"),
  "workload builders": () => membersOf("workload", "popularity"),
  "fault builders": () => membersOf("fault"),
  "data types": dataTypes,
  limits: limitTable,
  "run options": () => fieldsOf("RunOptions"),
  "port options": () => fieldsOf("PortOptions"),
  "processor options": () => fieldsOf("CpuOptions"),
  "load options": () => fieldsOf("WorkloadOptions"),
  "service fields": () => fieldsOf("ServiceInput"),
  "endpoint fields": () => fieldsOf("EndpointInput"),
  "step fields": () => fieldsOf("StepFields"),
  "call fields": () => fieldsOf("CallInput"),
  "health check fields": () => fieldsOf("HealthCheckInput"),
  "autoscaler fields": () => fieldsOf("AutoscalerInput"),
  "store fields": () => fieldsOf("StoreInput"),
  "clients fields": () => fieldsOf("ClientsInput"),
  "chart options": chartOptions,
};

const root = codePath();

/** Returns the paths of the README and every page under `docs`, relative to the project root. */
export function manualPages(): string[] {
  const pages = readdirSync(`${root}docs`, { recursive: true })
    .map((file) => `docs/${file}`.replaceAll("\\", "/"))
    .filter((path) => path.endsWith(".md"))
    .sort((a, b) => (a < b ? -1 : 1));
  return ["README.md", ...pages];
}

/** Reads a file, given its path from the project root. */
export const readPage = (path: string): string => readFileSync(root + path, "utf8");

/** Returns the page with its generated sections brought up to date, except those that show an example. */
export function regenerate(page: string): string {
  return page.replace(/(<!-- npm run docs: (.+?) -->\n).*?(<!-- end -->)/gs, (all, begin, name, end) => {
    if (name === "output" || name.startsWith("picture ")) return all;
    if (!Object.hasOwn(GENERATORS, name)) throw new Error(`there is no generator for the section "${name}"`);
    return `${begin}\n${GENERATORS[name]()}\n\n${end}`;
  });
}
