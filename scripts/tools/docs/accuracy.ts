/** Generates the manual's accuracy figures from `data/golden/reproduced.csv` and the tables' headers. */

import { mean, quantile } from "simple-statistics";
import { CAVEAT_KINDS, type Evidence, evidenceOf } from "../../../lib/evidence/published/evidence.ts";
import { readReproducedTable } from "../../../lib/evidence/published/reproduced-table.ts";
import {
  type ClassifiedCase,
  classify,
  DISTINCT,
  directionScore,
  errorsOf,
  GROUPS,
  grouped,
  loadBaseline,
  type PairScore,
  skillOf,
  tally,
} from "../../../lib/evidence/published/tally.ts";
import { publishedNames, publishedTable } from "../../../lib/input/published-table.ts";
import { modelIndex } from "../../../lib/models/index.ts";
import { sources } from "../../tests/conventions/sources.ts";
import { code, plain, table } from "./markdown.ts";
import { REAL_SYSTEMS, SCORED_APART, TUSK } from "./real-systems.ts";

type Cases = readonly ClassifiedCase[];

let classified: Cases | undefined;
function cases(): Cases {
  classified ??= classify(readReproducedTable("data/golden/reproduced.csv"));
  return classified;
}

const byTable = (all: Cases): Cases[] => grouped(all, (one) => one.table);
const headerOf = (all: Cases): Evidence => evidenceOf(publishedTable(all[0].table));
const isReal = (all: Cases): boolean => !["theory", "computed"].includes(headerOf(all).kind);
const predictions = (): Cases => cases().filter(GROUPS["simulations against published measurements"]);
const ownMeasurements = (): Cases =>
  cases().filter(GROUPS["simulations against Protolab's own measurements"]);
const percent = (fraction: number | null): string =>
  fraction === null ? "" : `${Number((100 * fraction).toPrecision(2))}%`;

function score(all: Cases, field: "agree" | "constant" = "agree"): string {
  const counts = tally(all);
  return counts.counted === 0 ? "" : `${counts[field]}/${counts.counted}`;
}

const ninetieth = (all: Cases): string => percent(quantile(errorsOf(all), 0.9));
const pairText = ({ ranked, pairs }: PairScore): string =>
  ranked === null ? "" : `${percent(ranked)} of ${pairs.toLocaleString("en-US")}`;

/** States how far simulations are from real systems, in the sentences that the README and the manual share. */
export function accuracySummary(): string {
  const published = predictions();
  const own = ownMeasurements();
  const apart = SCORED_APART.map(
    ({ name, agree, values, tolerance }) => `${name} has ${agree} of ${values} within ${tolerance}`,
  );
  return [
    `Against ${tally(published).counted} published values, mostly below saturation, half of the simulated values are within ${percent(skillOf(published).error)}, and nine in ten within ${ninetieth(published)}.`,
    `For ${tally(own).counted} values that we measured, these figures are ${percent(skillOf(own).error)} and ${ninetieth(own)}.`,
    `Scored separately, ${new Intl.ListFormat("en-US").format(apart)}.`,
    `Where Protolab predicts a difference of over ${percent(DISTINCT)}, the published values confirm its direction in ${percent(directionScore(published).ranked)} of cases.`,
    "Many inputs were fitted or chosen in hindsight.",
  ].join(" ");
}

/** States the one figure of accuracy that the README has. */
export const medianError = (): string =>
  `Half of ${tally(predictions()).counted} published values are simulated within ${percent(skillOf(predictions()).error)}, but many inputs were fitted or chosen in hindsight.`;

/** States how the headline changes without the values that rest on a fitted window, and with all scored values. */
export function headlineVariants(): string {
  const others = predictions().filter((one) => !TUSK.test(one.table));
  const fitted = tally(predictions()).counted - tally(others).counted;
  const stored = [...predictions(), ...ownMeasurements()];
  const total = SCORED_APART.reduce((sum, { values }) => sum + values, tally(stored).counted);
  // Of a value that is scored apart, only the side of the tolerance on which its error lies is known.
  const bound = (isUpper: boolean): string => {
    const errors = SCORED_APART.flatMap(({ values, agree, tolerance }) => {
      const limit = Number.parseFloat(tolerance) / 100;
      const [within, beyond] = isUpper ? [limit, Number.MAX_VALUE] : [0, limit];
      return Array.from({ length: values }, (_, i) => (i < agree ? within : beyond));
    });
    return percent(quantile([...errorsOf(stored), ...errors], 0.5));
  };
  return [
    `- The ${fitted} values of Narwhal and Tusk rest on a TCP window that was fitted to the same tables. Without them, half of the published values are within ${percent(skillOf(others).error)}, and nine in ten within ${ninetieth(others)}.`,
    `- Over all ${total} values of the table below, the median error is between ${bound(false)} and ${bound(true)}. The rows marked ‡ record only totals, which give no useful bound on the 90th percentile.`,
  ].join("\n");
}

/** Tabulates how often two configurations are put in the right order. */
export function directions(): string {
  const groups = [predictions(), ownMeasurements()];
  const row = (title: string, of: (all: Cases) => PairScore): string[] => [
    title,
    ...groups.map((all) => pairText(of(all))),
  ];
  const scores = byTable(predictions())
    .map((all) => directionScore(all))
    .filter(({ pairs }) => pairs > 0);
  const [first, second] = scores.map(({ pairs }) => pairs).sort((a, b) => b - a);
  return [
    table(
      ["pairs with a", ">published values", ">our own values"],
      [
        ...[DISTINCT, 0.5].map((gap) =>
          row(`predicted difference of over ${percent(gap)}`, (all) => directionScore(all, gap)),
        ),
        row(`measured difference of over ${percent(DISTINCT)}`, skillOf),
      ],
    ),
    `Pairs share values, so they are not independent. Two tables give ${first + second} of the first ${directionScore(predictions()).pairs}. ` +
      `If each of the ${scores.length} tables with such pairs has the same weight, ${percent(mean(scores.map(({ ranked }) => ranked as number)))} are right.`,
  ].join("\n\n");
}

/** States the verdicts on published values, with the baseline, the blind tests, and the exclusions. */
function verdictSummary(): string {
  const { agree, counted, constant, tolerance } = tally(predictions());
  const { constantError, flat } = skillOf(predictions());
  const tables = byTable(predictions());
  const excluded = tables.reduce((sum, all) => sum + headerOf(all).excludedRows, 0);
  const isBlind = (all: Cases): boolean =>
    headerOf(all).caveats.every(({ kind }) => kind === "omitted" || kind === "assumed");
  const blind = tally(tables.filter(isBlind).flat());
  return [
    `- Simulations agree with ${agree} of the ${counted} published values, at a median tolerance of ${percent(tolerance)}.`,
    `- Only ${blind.counted} values were blind tests, whose model, data, and tolerance were all fixed in advance. Of those, ${blind.agree} agree.`,
    `- Another ${excluded} table rows were excluded because of their results.`,
    `- The baseline of one constant per table and metric has a median error of ${percent(constantError)}. It agrees with ${constant} values, of which ${flat} lie in series where it cannot miss.`,
  ].join("\n");
}

/** Generates the accuracy summary and a table of counts for each kind of evidence. */
export function reproducedTotals(): string {
  const hard = tally(predictions().filter(({ constantAgrees }) => !constantAgrees));
  const rows = Object.entries(GROUPS).map(([title, belongs]) => {
    const { agree, differ, undecided, constant, tolerance } = tally(cases().filter(belongs));
    return [title, ...[agree, differ, undecided, constant].map(String), percent(tolerance)];
  });
  const { fitted, repeated } = tally(cases());
  return [
    verdictSummary(),
    table(["comparison", ">agree", ">differ", ">undecided", ">baseline agrees", ">median tolerance"], rows),
    `The table leaves out ${fitted} values that were used to fit inputs, and ${repeated} that are already counted. The baseline misses ${hard.counted} ` +
      `of the published values in the first row, and simulations agree with ${hard.agree} of those.`,
  ].join("\n\n");
}

/** Tabulates the error of simulations for each real system. Every counted measurement must belong to one. */
export function realSystems(): string {
  const counted = [...predictions(), ...ownMeasurements()].filter(({ role }) => role === "counted");
  const systemOf = (one: ClassifiedCase): string => {
    const found = REAL_SYSTEMS.find(([, pattern]) => pattern.test(`${one.table} ${one.case}`));
    if (found === undefined) throw new Error(`real-systems.ts has no system for ${one.table}`);
    return found[0];
  };
  const rows = REAL_SYSTEMS.map(([name, , limits]) => {
    const all = counted.filter((one) => systemOf(one) === name);
    const { error, constantError, ...order } = skillOf(all);
    const byLoad = loadBaseline(all);
    const label = all[0].evidence === "self-measured" ? `${name} †` : name;
    return [
      label,
      `${percent(error)} (${percent(constantError)})`,
      percent(Math.max(...errorsOf(all))),
      pairText(order) + (byLoad === null ? "" : ` (${percent(byLoad.ranked)})`),
      percent(tally(all).tolerance),
      `${score(all)} (${tally(all).constant})`,
      `${tally(all).undecided || ""}`,
      limits,
    ];
  });
  const apart = SCORED_APART.map(({ name, link, values, agree, tolerance, limits, ...scores }) => {
    const { error = "", largest = "", pairs = "" } = scores;
    return [
      `[${name.replace(/^the/, "The")}](${link}) ‡`,
      error,
      largest,
      pairs,
      tolerance,
      `${agree}/${values}`,
      "",
      limits,
    ];
  });
  return table(
    [
      "system",
      ">median error (baseline)",
      ">largest error",
      ">pairs ranked correctly (by load)",
      ">tolerance",
      ">agree (baseline)",
      ">undecided",
      "limits",
    ],
    [...rows, ...apart],
  );
}

const caveatsOf = (all: Cases): string =>
  headerOf(all)
    .caveats.map(({ kind, text }) => `*${kind}:* ${plain(text)}.`)
    .join(" ");

/** Tabulates the comparisons with real systems, for all tables or those whose name matches. */
export function measuredTables(names = /./): string {
  const rows = byTable(cases().filter((one) => names.test(one.table)))
    .filter(isReal)
    .map((all) => {
      const real = all.filter(({ evidence }) => evidence !== "theory" && evidence !== "computed");
      const simulated = real.filter((one) => one.simulated);
      const { fitted, repeated } = tally(real);
      const { kind } = headerOf(all);
      return [
        `\`${all[0].table}\`${kind === "measured" ? "" : ` (${kind})`}`,
        score(simulated),
        score(simulated, "constant"),
        score(real.filter((one) => !one.simulated)),
        `${fitted || ""}`,
        `${repeated || ""}`,
        caveatsOf(all),
      ];
    });
  return table(["table", ">simulation", ">baseline", ">model", ">fitted", ">repeated", "caveats"], rows);
}

/** Explains the caveats, and lists every table with its score. */
export function reproducedTables(): string {
  const legend = Object.entries(CAVEAT_KINDS).map(([kind, meaning]) => `- *${kind}:* ${meaning}.`);
  const listed = (kind: Evidence["kind"]): string =>
    table(
      ["table", ">score", "caveats"],
      byTable(cases().filter(({ evidence }) => evidence === kind)).map((all) => [
        code(all[0].table),
        score(all),
        headerOf(all).kind === kind ? caveatsOf(all) : "",
      ]),
    );
  const unused = publishedNames().filter(
    (name) => evidenceOf(publishedTable(name)).kind !== "input" && !cases().some((one) => one.table === name),
  );
  return [
    "A score of 3/4 means that 3 of 4 reference values were matched. Scores leave out *fitted* values, which were used " +
      "to fit inputs, and *repeated* values, which are already counted.",
    `Each table's file in \`data/published\` names its source. It also declares these kinds of caveats:`,
    legend.join("\n"),
    "### Measurements of real systems",
    measuredTables(),
    "### Published models and simulators",
    listed("theory"),
    "### Values that Protolab computed or recalled",
    listed("computed"),
    `\`reproduce\` does not compare these tables: ${unused.map(code).join(", ")}.`,
  ].join("\n\n");
}

/**
 * Tabulates the accuracy of analytical models on random systems. The figures come from the titles of the
 * tests that enforce that accuracy.
 */
export function randomSystems(): string {
  const rows = sources("scripts/tests/theory")
    .filter(({ path }) => path.endsWith("-theory.campaign.test.ts"))
    .flatMap(({ text }) =>
      text.split(/^(?=test\()/m).flatMap((test) => {
        const title = /^test\("(.*?)",/.exec(test)?.[1] ?? "";
        const systems = /\d+ random (?:systems|maps)(?: at up to \d+% load)?/.exec(title);
        const errors = /within ([\d.]+%) \(median ([\d.]+%)\)/.exec(title);
        if (systems === null || errors === null) return [];
        return [
          [code(formulaOf(test, text)), systems[0].replace("maps", "sets of regions"), errors[1], errors[2]],
        ];
      }),
    );
  return table(["model", "tested on", ">limit on each error", ">limit on the median error"], rows);
}

/** Returns the first model named in a test, or failing that, in the test's file. */
const formulaOf = (test: string, file: string): string =>
  [...`${test} ${file}`.matchAll(/\w+/g)].map(([word]) => word).find((word) => modelIndex.has(word)) ?? "";

/**
 * Returns a key that groups cases by the explanation of why they miss their reference value. Explanations
 * that differ only in their numbers get the same key.
 */
const reasonOf = ({ table: name, note = "" }: ClassifiedCase): string =>
  `${name} ${note.replace(/\d[\d.,]*/g, "#")}`;

/** Capitalizes a note and ends it with a period. */
const sentence = (note: string): string => `${note[0].toUpperCase()}${note.slice(1).replace(/\.$/, "")}.`;

const digits = (value: number): string => `${Number(value.toPrecision(4))}`;

/**
 * Tabulates the cases that disagree with their reference values. Cases with the same explanation share a row,
 * which shows the largest difference among them.
 */
export function reproducedMisses(): string {
  const missed = cases().filter(
    ({ verdict, evidence }) => (verdict === "differs" || verdict === "undecided") && evidence !== "duplicate",
  );
  const rows = grouped(missed, reasonOf).map((group) => {
    const off = (row: ClassifiedCase): number => Math.abs(row.ours / row.published - 1);
    const worst = group.reduce((a, b) => (off(b) > off(a) ? b : a));
    const farthest = `${worst.case}, ${worst.measure}: reference ${digits(worst.published)}, Protolab ${digits(worst.ours)}`;
    const note = (worst.note ?? "").replace("where it differs: ", "");
    return [
      `\`${worst.table}\``,
      `${group.length}`,
      plain(farthest),
      plain(sentence(note || "not explained")),
    ];
  });
  return table(["table", ">cases", "largest difference", "explanation"], rows);
}
