/** Generates the manual's accuracy figures from `data/golden/reproduced.csv` and the tables' headers. */

import { CAVEAT_KINDS, type Evidence, evidenceOf } from "../../../lib/evidence/published/evidence.ts";
import { readReproducedTable } from "../../../lib/evidence/published/reproduced-table.ts";
import {
  type ClassifiedCase,
  classify,
  GROUPS,
  grouped,
  skillOf,
  tally,
} from "../../../lib/evidence/published/tally.ts";
import { publishedNames, publishedTable } from "../../../lib/input/published-table.ts";
import { modelIndex } from "../../../lib/models/index.ts";
import { sources } from "../../tests/conventions/sources.ts";
import { code, plain, table } from "./markdown.ts";
import { REAL_SYSTEMS } from "./real-systems.ts";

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
export const percent = (fraction: number | null): string =>
  fraction === null ? "" : `${Number((100 * fraction).toPrecision(2))}%`;

function score(all: Cases, field: "agree" | "constant" = "agree"): string {
  const counts = tally(all);
  return counts.counted === 0 ? "" : `${counts[field]}/${counts.counted}`;
}

/**
 * Summarizes how well simulations predict real systems, compared with a baseline that predicts one constant
 * per table and metric.
 */
export function accuracyFigures() {
  const { agree, counted, constant, tolerance } = tally(predictions());
  const excluded = byTable(predictions()).reduce((sum, all) => sum + headerOf(all).excludedRows, 0);
  const notBlind = byTable(predictions()).filter((all) =>
    headerOf(all).caveats.some(({ kind }) => kind === "hindsight" || kind === "late tolerance"),
  );
  const own = tally(ownMeasurements());
  const blind = agree - tally(notBlind.flat()).agree;
  return {
    agree,
    counted,
    constant,
    tolerance: percent(tolerance),
    blind,
    excluded,
    own,
    ...skillOf(predictions()),
  };
}

/** States the scores that do not depend on a tolerance. */
function skillHeadline(): string {
  const { counted, error, constantError, ranked } = accuracyFigures();
  return (
    `On ${counted} published measurements of real systems, simulations have a median error of ${percent(error)} and rank ${percent(ranked)} of the pairs of configurations correctly. ` +
    `Guessing one constant per table and metric gives ${percent(constantError)} and 50%.`
  );
}

function accuracyHeadline(): string {
  const { agree, counted, constant, tolerance, blind, excluded, own, flat } = accuracyFigures();
  return (
    `${skillHeadline()}\n\nSimulations agree with ${agree} of the ${counted} measurements, at a median tolerance of ` +
    `${tolerance}. A trivial baseline, one constant per table and metric, agrees with ${constant}, of which ${flat} lie in series where it cannot miss. ` +
    `Only ${blind} of the ${agree} are from tables whose model, data, and tolerance were all fixed in advance. ` +
    `Another ${excluded} table rows were excluded because of their results. ` +
    `Simulations also agree with ${own.agree} of ${own.counted} of Protolab's own measurements.`
  );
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
    accuracyHeadline(),
    table(["comparison", ">agree", ">differ", ">undecided", ">baseline agrees", ">median tolerance"], rows),
    `The table leaves out ${fitted} values that were used to fit inputs, and ${repeated} that are already counted. The baseline misses ${hard.counted} ` +
      `of the published measurements in the first row, and simulations agree with ${hard.agree} of those.`,
  ].join("\n\n");
}

/** The tables of the systems whose configurations are ranked worst. They were chosen after seeing the results. */
const POORLY_RANKED = /^bft_wan_(hotstuff|narwhal|workers)/;

/** Returns the fraction of correctly ranked pairs for those systems, for the other published ones, and for our own. */
export function rankings(): Record<"poor" | "others" | "own", string> {
  const isPoor = ({ table }: ClassifiedCase): boolean => POORLY_RANKED.test(table);
  const text = (all: Cases): string =>
    `${percent(skillOf(all).ranked)} of ${skillOf(all).pairs.toLocaleString("en-US")} pairs`;
  return {
    poor: text(predictions().filter(isPoor)),
    others: text(predictions().filter((one) => !isPoor(one))),
    own: text(ownMeasurements()),
  };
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
    const errors = all
      .filter((one) => one.published !== 0)
      .map((one) => Math.abs(one.ours / one.published - 1));
    const { error, constantError, ranked, pairs } = skillOf(all);
    const label = all[0].evidence === "self-measured" ? `${name} †` : name;
    return [
      label,
      `${percent(error)} (${percent(constantError)})`,
      percent(Math.max(...errors)),
      ranked === null ? "" : `${percent(ranked)} of ${pairs}`,
      percent(tally(all).tolerance),
      `${score(all)} (${tally(all).constant})`,
      `${tally(all).undecided || ""}`,
      limits,
    ];
  });
  return table(
    [
      "system",
      ">median error (baseline)",
      ">largest error",
      ">pairs ranked correctly",
      ">tolerance",
      ">agree (baseline)",
      ">undecided",
      "limits",
    ],
    rows,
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
