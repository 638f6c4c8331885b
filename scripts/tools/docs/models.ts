/** Generates the reference for the analytical models in `docs/reference/models`. */
import { readFileSync } from "node:fs";
import { QUESTIONS } from "../../../lib/catalog/questions.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import type { AnyModel, SymbolRow } from "../../../lib/formula/model.ts";
import { models } from "../../../lib/models/index.ts";
import { equationLines } from "../../../lib/scenario/model-text.ts";
import { code, plain, table } from "./markdown.ts";
import { type Repeat, StatedOnce } from "./stated-once.ts";

/** The title for each folder of `lib/models`, in the order used by the manual. */
const TOPICS: Readonly<Record<string, string>> = {
  queueing: "Queues and scalability",
  consensus: "Replication and consensus",
  replication: "Stored data: staleness, quorums, and loss",
  balancing: "Load balancing",
  services: "Services that call services",
  applications: "Logs, storage, and data processing",
  ledger: "Blockchains and Byzantine consensus",
  sharding: "Sharding and caches",
  membership: "Gossip and failure detection",
  transactions: "Transactions",
  locks: "Locks",
  clocks: "Clocks",
  textbook: "Textbook formulas and their interpretations",
};

/** Maps each model's name in `models` to the folder that contains it. */
function topics(): ReadonlyMap<string, string> {
  const index = readFileSync(codePath("lib/models/index.ts"), "utf8");
  return new Map(
    [...index.matchAll(/^import \{([^}]*)\} from "\.\/(\w+)\//gm)].flatMap(([, names, topic]) =>
      names.split(",").map((name): [string, string] => [name.trim(), topic]),
    ),
  );
}

/** Returns the topics that have models, in the order used by the manual. */
export function formulaTopics(): string[] {
  const used = new Set(topics().values());
  for (const topic of used)
    if (TOPICS[topic] === undefined && topic !== "flow")
      throw new Error(`lib/models/${topic} must have a title in scripts/tools/docs/models.ts, got none`);
  return Object.keys(TOPICS).filter((topic) => used.has(topic));
}

/** Returns the skeleton of a new topic page, which `npm run docs` then fills in. */
export const newFormulaPage = (topic: string): string =>
  `# Models: ${TOPICS[topic]}

All units are SI, and an input without a default is required. [Analytical models](../models.md) shows how to evaluate a model.

<!-- npm run docs: ${topic} formulas -->
<!-- end -->
`;

function modelsOf(topic: string): AnyModel[] {
  const folders = topics();
  return Object.entries(models)
    .filter(([name]) => folders.get(name) === topic)
    .map(([, model]) => model as unknown as AnyModel);
}

/** Generates a summary table for each topic, with one row per model. */
export function modelList(): string {
  return formulaTopics()
    .map((topic) => {
      const rows = modelsOf(topic).map(({ id, title, cites }) => [
        `[${code(id)}](models/${topic}.md#${id.toLowerCase()})`,
        plain(title),
        plain(cites[0] ?? ""),
      ]);
      return `### ${TOPICS[topic]}\n\n${table(["model", "description", "source"], rows)}`;
    })
    .join("\n\n");
}

/** Tabulates common questions with the models and protocols that address them. */
export function questionTable(): string {
  const folders = topics();
  const pages = new Map(
    Object.entries(models).map(([name, { id }]) => [id as string, `models/${folders.get(name)}.md`]),
  );
  const rows = QUESTIONS.map(({ asks, models: formulas, protocols }) => [
    asks,
    formulas.map((id) => `[${code(id)}](${pages.get(id)}#${id.toLowerCase()})`).join(", "),
    protocols.map((name) => `[${code(name)}](protocols.md#${name})`).join(", "),
  ]);
  return table(["question", "models", "simulated by"], rows);
}

/** Generates the reference section for each model in a topic. It links to earlier topics for the rows that they have. */
export function modelSections(topic: string): string {
  const once = new StatedOnce();
  const all = formulaTopics();
  const pages = all
    .slice(0, all.indexOf(topic) + 1)
    .map((page) => modelsOf(page).map((model) => section(model, page, once)));
  return pages[pages.length - 1].join("\n\n");
}

function itemText(entry: string | Repeat): string {
  if (typeof entry === "string") return plain(entry);
  const start = entry.items[0].split(" ").slice(0, 4).join(" ");
  return `the ${entry.items.length} assumptions of ${entry.link} from "${plain(start)}" on`;
}

function equationText(entry: string | Repeat): string {
  if (typeof entry === "string") return entry;
  return `# the ${entry.items.length} lines of ${entry.link} from ${entry.items[0].split(" ")[0]} on`;
}

function section(model: AnyModel, page: string, once: StatedOnce): string {
  const link = `[${model.id}](${page}.md#${model.id.toLowerCase()})`;
  const symbols = model.symbols();
  const of = (role: SymbolRow["role"]): SymbolRow[] => symbols.filter((symbol) => symbol.role === role);
  const inputs = of("input").map(({ name, unit, domain, meaning, default: fallback }) => [
    code(name),
    code(unit === "1" ? "" : unit),
    code(fallback === undefined ? "" : `${fallback}`),
    plain(domain),
    plain(meaning),
  ]);
  const outputs = of("output").map(({ name, unit, meaning }) => [
    code(name),
    `${plain(meaning)}${unit === "1" || unit === "" ? "" : ` [${unit}]`}`,
  ]);
  const functions = Object.entries(model.functions ?? {}).map(([name, { meaning }]) => [
    code(name),
    plain(meaning),
  ]);
  const facts: readonly (readonly [string, readonly string[]])[] = [
    ["Source", model.cites.map(plain)],
    ["Assumes", once.list(link, model.assumes).map(itemText)],
    ["Covers", model.covers?.length ? [once.text(link, model.covers.map(plain).join("; "))] : []],
    ["Applies to protocols", model.reads ?? []],
  ];
  return [
    `### ${model.id}`,
    `${plain(model.title)}.`,
    facts
      .filter(([, texts]) => texts.length > 0)
      .map(([label, texts]) => `- ${label}: ${texts.join("; ")}.`)
      .join("\n"),
    ...once.blocks(link, "Inputs", ["input", "unit", "default", "values", "meaning"], inputs),
    ...once.blocks(link, "Outputs", ["output", "meaning"], outputs),
    `\`\`\`text\n${once.list(model.id, equationLines(model, "")).map(equationText).join("\n")}\n\`\`\``,
    ...once.blocks(link, "Functions", ["function", "meaning"], functions),
  ].join("\n\n");
}
