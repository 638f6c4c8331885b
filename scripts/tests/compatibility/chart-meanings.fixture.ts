/**
 * What the charts of an export mean: the titles of their axes, which name the metric, and the unit and scale in
 * which a user's range is read.
 *
 * As a program, it prints them for the export in its first argument, with the release in the working directory.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Chart } from "../../../lib/charts/chart.ts";
import type { StudyResult } from "../../../lib/study/study-result.ts";

/** The axes of each chart, by its file or by the call that draws it. */
export type Meanings = Record<string, string[]>;

const plain = (markup: string): string =>
  markup
    .replace(/<[^>]+>/g, " ")
    .replace(/\s+/g, " ")
    .trim();

/** Without a range, a chart may choose another unit. */
const withoutUnit = (title: string): string => title.replace(/ \[[^\]]*\]$/, "");

/** Returns the axis titles in an SVG. After the lines of two axes, they are the centered texts that are no tick labels. */
function titlesIn(svg: string): string[] {
  const panels = svg.matchAll(/<path d="M[\d.,]+V([\d.]+)H[^>]*>((?:<text .*?<\/text>)+)/g);
  const titles = [...panels].flatMap(([, bottom, texts]) =>
    [...texts.matchAll(/<text [^>]*\by="([\d.]+)"[^>]*"middle"([^>]*)>(.*?)<\/text>/g)]
      .filter(([, y, rest]) => rest.includes("rotate") || Number(y) > Number(bottom) + 30)
      .map(([, , , title]) => withoutUnit(plain(title))),
  );
  return [...new Set(titles)];
}

const AXES = ["xaxis", "yaxis"] as const;
const titleOf = ({ layout }: Chart, axis: (typeof AXES)[number]): string =>
  plain(layout[axis]?.title?.text ?? "");
const titlesOf = (chart: Chart): string[] => AXES.flatMap((axis) => withoutUnit(titleOf(chart, axis)) || []);

function rangeOn(chart: Chart, axis: (typeof AXES)[number]): string[] {
  const ranged = chart.withLayout({ [axis]: { range: [1, 2] } });
  const { type, range = [] } = ranged.layout[axis] ?? {};
  return [`${titleOf(ranged, axis)}: ${range.map((end) => (type === "log" ? 10 ** end : end)).join(" to ")}`];
}

/** Never change a key, because it identifies the call in the record. */
const CALLS: Readonly<Record<string, (result: StudyResult) => string[]>> = {
  "own title": (result) => titlesOf(result.plot({ title: "Mine" })),
  "x range": (result) => rangeOn(result.plot({ title: "Mine" }), "xaxis"),
  "y range": (result) => rangeOn(result.plot({ title: "Mine" }), "yaxis"),
  "y range, log": (result) => rangeOn(result.plot({ title: "Mine", yScale: "log" }), "yaxis"),
  // A distribution may need a replay, so only the sweeps of payloads have one.
  cdf: (result) => (Object.keys(result.rows[0].point).join() === "payload" ? titlesOf(result.cdfPlot()) : []),
};

/** @param load reads a `result.json`. The first releases could not. */
export function meaningsIn(folder: string, load?: (path: string) => StudyResult): Meanings {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const meanings: Meanings = {};
  for (const name of files.filter((file) => file.endsWith(".svg")))
    meanings[name] = titlesIn(readFileSync(join(folder, name), "utf8"));
  const result = files.includes("result.json") ? load?.(join(folder, "result.json")) : undefined;
  if (result === undefined) return meanings;
  for (const [name, call] of Object.entries(CALLS))
    try {
      meanings[name] = call(result);
    } catch {
      // A call that a release rejects promises nothing.
    }
  return meanings;
}

/** The recorded releases, newest first. */
const RELEASES = [
  "a37526f",
  "faf54f4",
  "b19407f",
  "9e1acf9",
  "8065473",
  "53764d1",
  "b74c64b",
  "5918ee1",
  "67cb453",
];

/** The corrected faults of a release, as patterns of `SWEEP | CHART | AXIS`. The release before it decides there. */
const FAULTS: Readonly<Record<string, readonly RegExp[]>> = {
  b19407f: [
    /\| (?:figures\/)?cdf\S* \| mean /,
    /\| (?:own title|y range.*) \| mean outage/,
    /payload=100B.* \| y range \|/,
  ],
};

/** Lists the axes that differ from those of the newest release that drew their chart correctly. */
export function changedMeanings(
  sweep: string,
  recorded: Record<string, Meanings>,
  found: Meanings,
): string[] {
  const unlisted = Object.keys(recorded).find((release) => !RELEASES.includes(release));
  if (unlisted !== undefined) throw new Error(`add ${unlisted} to RELEASES in chart-meanings.fixture.ts`);
  const charts = new Set(Object.values(recorded).flatMap(Object.keys));
  return [...charts].flatMap((chart) => {
    const isCorrect = (release: string): boolean =>
      recorded[release]?.[chart]?.every(
        (axis) => !FAULTS[release]?.some((fault) => fault.test(`${sweep} | ${chart} | ${axis}`)),
      );
    const release = RELEASES.find(isCorrect);
    const now = found[chart] ?? [];
    // Older releases did not name the mean, but a distribution shows single requests.
    const isKept = (axis: string): boolean =>
      now.includes(axis) || (!chart.includes("cdf") && now.includes(`mean ${axis}`));
    const lost = release === undefined ? [] : recorded[release][chart].filter((axis) => !isKept(axis));
    return lost.map((axis) => `${release}: ${chart} had "${axis}", and now has ${JSON.stringify(now)}`);
  });
}

/** Returns the function with which the release in the working directory reads a result. */
async function releasedLoader(): Promise<Parameters<typeof meaningsIn>[1]> {
  const path = ["lib/study/stored-result.ts", "lib/study/results/stored-result.ts"].find(existsSync);
  if (path === undefined) return undefined;
  await import(pathToFileURL(resolve("lib/index.ts")).href);
  return (await import(pathToFileURL(resolve(path)).href)).readStoredResult;
}

if (process.argv[1]?.endsWith("chart-meanings.fixture.ts"))
  releasedLoader().then((load) => console.log(JSON.stringify(meaningsIn(process.argv[2], load))));
