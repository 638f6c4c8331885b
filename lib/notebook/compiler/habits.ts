/**
 * The equivalents of habits from Python, pandas, matplotlib, NumPy, and IPython, for the hints of `hints.ts`.
 *
 * Each key lists names, in lowercase and without underscores. In the advice, `RESULT` stands for a study's
 * result, `ROWS` for its records, and `CHART` for a chart.
 */

type Habits = Readonly<Record<string, string>>;

export const RUN_A_STUDY = 'await study(scenario("raft")).sweep({ nodes: [3, 5] }).run()';
const HELP = "Press Shift+Tab on a name for its documentation, or Tab after a dot for its members.";
const SLIDER =
  'For a slider, write "let nodes = 5; // 3 to 9" in a cell. In the workbench, choose More, Mark as parameters, and Open as app.';
const NEW_COLUMN = "assign withcolumn withcolumns addcolumn mutate";
const PLOTLY = "End the cell with ({ data, layout }) to display a Plotly figure. It needs no import.";

/** Advice for a library, by its name or its usual alias. */
export const LIBRARIES: Habits = {
  "pd pandas polars df dataframe":
    'There are no data frames: RESULT.records() is an array of plain objects, which displays as a table. readRows("file.csv") reads one.',
  "plt matplotlib pyplot sns seaborn ax fig":
    "End the cell with RESULT.plot({ title, xLabel, yLabel }), or with plot(rows, { x, y }) for your own columns.",
  "np numpy scipy":
    'Use arrays and Math, or import * as math from "mathjs". Protolab exports linspace and logspace.',
  "math mathjs sympy": 'Add: import * as math from "mathjs"',
  "ipywidgets streamlit": SLIDER,
  "plotly px go": PLOTLY,
  "simpy env":
    'Use simulation("name", { rate: "10/s" }, (sim) => { … }) from "protolab". Its guide has a table for SimPy users.',
  protolab: 'Add: import * as protolab from "protolab"',
};

/** Advice for an unknown function or constant. */
export const GLOBALS: Habits = {
  "print pprint": "Use console.log(value), or end the cell with the value.",
  display:
    'A cell displays its last value. Elsewhere, as in a loop, draw with displayFigure(chart) from "protolab", and print with console.log(value).',
  len: "Use array.length, such as ROWS.length.",
  "range arange": "Use Array.from({ length: 5 }, (_, i) => i), or Protolab's linspace(from, to, count).",
  "true false none nan inf": "Write true, false, null, NaN, and Infinity.",
  "help dir": HELP,
  "type isinstance": "Use typeof value, or value instanceof Class.",
  "str int float": "Use String(value), Number(value), or Math.trunc(value).",
  "list array dict": "Write [1, 2] for an array, [...values] to copy one, and { key: value } for an object.",
  "zip enumerate": "Use array.map((value, i) => [value, other[i]]).",
  "interact interactive slider intslider floatslider widget widgets": SLIDER,
  "zeros ones": "Use Array(5).fill(0).",
  "simulate sim": `Use ${RUN_A_STUDY}, and import both names from "protolab".`,
  "table tabulate totable":
    'Use dataTable(rows) from "protolab" for your own rows, or RESULT.table(). Both have latex() and save("table.csv").',
  "readcsv loadcsv parsecsv fromcsv csv open":
    'Use readRows("file.csv") from "protolab" for a list of rows, or RESULT.withMeasurements("file.csv").',
  "load loadjson readjson readpickle readresult":
    'Use loadResult("folder") from "protolab", after await RESULT.export("folder").',
};

/** Advice for an unknown method, property, or option. It also applies to a function of that name. */
export const MEMBERS: Habits = {
  "head tail iloc sample": "Use ROWS.slice(0, 5), ROWS[0], or ROWS.at(-1).",
  "describe info summary":
    "Use RESULT.table() for estimates with confidence intervals, or RESULT.comparison(). For a column, pass its numbers to mean or std from mathjs.",
  "columns keys dtypes": "Use Object.keys(ROWS[0]).",
  "shape size len count empty": "Use ROWS.length.",
  "loc query where dropna":
    "Use ROWS.filter((row) => row.nodes > 3), or RESULT.record({ nodes: 3 }) for one point.",
  "groupby agg valuecounts": "Use Object.groupBy(ROWS, (row) => row.nodes).",
  "pivot pivottable unstack": 'Use RESULT.table({ across: "nodes" }).',
  "sortvalues sortby sorted": "Use ROWS.toSorted((a, b) => a.estimate - b.estimate).",
  [NEW_COLUMN]:
    'Use RESULT.withColumn("perNode = commitLatency / nodes"), or ROWS.map((row) => ({ ...row, ms: 1000 * row.estimate })).',
  "apply rename drop": "Use ROWS.map((row) => ({ ...row, ms: 1000 * row.estimate })).",
  "iterrows itertuples items": "Use for (const row of ROWS) { … }.",
  "topandas todataframe toframe todict tolist tonumpy dataframe df data values":
    "Use ROWS, an array of plain objects.",
  "unique nunique": "Use new Set(ROWS.map((row) => row.nodes)).",
  "min idxmin argmin nsmallest max idxmax argmax nlargest":
    "Use RESULT.lowest() or RESULT.highest(), or Math.max(...numbers).",
  "mean median std var sum quantile percentile corr":
    'Add import * as math from "mathjs", and pass an array of numbers to math.mean, std, sum, or quantileSeq.',
  "append extend concat merge":
    'Use [...first, ...second] for rows. For results, use overlay({ first, second }).plot(), with overlay from "protolab".',
  "topickle dump": 'Use await RESULT.export("folder"), and later loadResult("folder") from "protolab".',
  "tocsv writecsv toexcel":
    'Use await RESULT.table().save("table.csv") for rounded numbers, or await RESULT.export("folder") for all digits in rows.csv.',
  "savefig tosvg topng topdf writeimage writehtml":
    'Use await CHART.save("figure.pdf"). It also writes svg, png, and html.',
  "show figure tightlayout": "A cell displays its last value. Elsewhere in a cell, use displayFigure(CHART).",
  "title suptitle xlabel ylabel labels": 'Use RESULT.plot({ title: "…", xLabel: "…", yLabel: "…" }).',
  "xscale logx semilogx": 'Use RESULT.plot({ xScale: "log" }).',
  "yscale log logy semilogy": 'Use RESULT.plot({ yScale: "log" }).',
  loglog: 'Use RESULT.plot({ xScale: "log", yScale: "log" }).',
  "xlim ylim": 'Use RESULT.plot({ yRange: ["0.5 ms", "5 ms"] }), or xRange.',
  "grid legend xticks yticks updatelayout":
    "Use CHART.withLayout({ yaxis: { dtick: 2 } }), which takes a Plotly layout.",
  "figsize sizeinches dpi": "Use RESULT.plot({ width: 600, height: 400 }).",
  "kind bar barh line scatter errorbar":
    'Use RESULT.plot({ x: "nodes" }) for points and lines. Add bars: true for bars. plot(rows, { x, y }) does the same for your own columns.',
  "yerr errory": "Give each row the columns NAME_low and NAME_high, or a cell { mean, low, high }.",
  "hue color colour col by group facet":
    'Use RESULT.plot({ series: "nodes" }) for one line per value, or panels: "nodes".',
  "hist histogram boxplot kde ecdf":
    'Use RESULT.cdfPlot() or RESULT.tailPlot(). For your own numbers, use cdfFigure({ x: { name: "…" }, series: [{ name: "…", samples }] }).',
  "axhline hlines hline": 'Use RESULT.plot({ target: { y: 0.01, label: "limit" } }).',
  "axvline vlines vline": 'Use RESULT.plot({ knees: [{ x: 800, label: "limit" }] }).',
  "subplot subplots": 'Use panels([first, second]) from "protolab" to join charts.',
  "utilization utilisation cpu":
    'Use RESULT.records({ metrics: "cpuUtilisationMax" }) for the busiest node, RESULT.rows[0].bottleneck for the busiest resource, or RESULT.overTime("cpu.utilization") for each node.',
  "timeseries timeline history trace":
    'Use RESULT.overTime("throughput") for rows, or RESULT.plot({ x: "time" }).',
};

/** Advice that replaces that of `MEMBERS` for a list that does not come from a result. */
export const OWN_ROWS: Habits = {
  "groupby agg":
    'Use Object.groupBy(ROWS, (row) => row["…"]), and pass a column of each group to mean from "mathjs". plot(ROWS, { x, y }) averages by itself.',
  "loc query where dropna": "Use ROWS.filter((row) => row.nodes > 3).",
  [NEW_COLUMN]: "Use ROWS.map((row) => ({ ...row, twice: 2 * row.rate })).",
  "save export table totable latex tolatex markdown tomarkdown":
    'Use dataTable(ROWS) from "protolab", which has latex(), markdown(), and save("table.tex").',
  "tocsv writecsv toexcel": 'Use await dataTable(ROWS).save("table.csv"), with dataTable from "protolab".',
  "hist histogram boxplot kde ecdf":
    'Use cdfFigure({ x: { name: "…" }, series: [{ name: "…", samples }] }) from "protolab".',
  "kind bar barh line scatter errorbar":
    'Use plot(ROWS, { x: "…", y: "…" }) from "protolab". Add bars: true or scatter: true for those forms.',
};

/** Advice for an argument of `plot` that has the wrong type. */
export const PLOT_ARGUMENTS = {
  text: 'Pass rows, as in plot(readRows("file.csv"), { x: "…", y: "…" }), with readRows from "protolab".',
  list: "Pass lists as columns: plot({ x: [1, 2], y: [3, 4] }).",
  computed:
    'Add the column first: plot(rows.map((row) => ({ ...row, twice: 2 * row.rate })), { y: "twice" }).',
} as const;

export const FAULTS_ARGUMENT =
  'Faults are the third argument: scenario("raft", { nodes: 5 }, ["crash node=leader at=1s"]).';

export const OWN_COLUMN =
  'Use ROWS.map((row) => row["…"]) for a column, and pass it to mean, std, min, or max from "mathjs".';

/** Advice for an unknown member of a formula or a model, which `MODEL` stands for. */
export const ALGEBRA: Habits = {
  "subs eval evalf lambdify predict call":
    "Call it with all of its inputs, as in MODEL({ name: value, … }). Shift+Tab lists them.",
  "diff differentiate gradient grad": 'Use MODEL.derivative("commitLatency", "rate").',
  "sympy tosympy expr expression simplify expand factor solve series limit integrate":
    'A formula\'s toMathjs() returns an expression for mathjs, as in math.simplify(MODEL.toMathjs()), after import * as math from "mathjs".',
  "freesymbols variables params parameters": "Use MODEL.symbols().",
  "tex totex": "Use MODEL.latex().",
  fit: 'Write "k = ? ms" in the formula, and pass it to compareWith, which fits k.',
};

/** The methods of a study, by the shell's verbs that differ from them. */
export const METHODS: ReadonlyMap<string, string> = new Map([
  ["simulate", "run"],
  ["compare", "compareWith"],
  ["holds", "whereItHolds"],
]);

/** Advice for a line that is not TypeScript. The patterns see the line with its strings emptied. */
export const SYNTAX: readonly (readonly [RegExp, string])[] = [
  [/^%%?time/, "Use console.time() before the code, and console.timeEnd() after it."],
  [/^[%!]?(?:pip|conda|npm) /, "Install packages in a terminal, with npm install NAME."],
  [/^[%!]/, "There are no magics or shell escapes. A cell displays its last value, including a chart."],
  [/^(?:npx )?protolab /, `That is a shell command. In a cell, use ${RUN_A_STUDY}.`],
  [/^\?|[\w)]\?+$/, HELP],
  [/(?:^|\s)#/, "Start a comment with //."],
  [
    /^from \S+ import |^import [\w.]+(?: as \w+)?;?$/,
    'Write an import as: import { scenario, study } from "protolab"',
  ],
  [/^def |\blambda\b/, "Write a function as (p) => 2 * p.nodes."],
  [/\S +for [\w, ]+ in /, "Write a comprehension as array.filter((x) => x > 0).map((x) => 2 * x)."],
  [/^for [\w, ]+ in /, "Write a loop as for (const x of array) { … }."],
  [/^(?:if|elif|else|while)\b.*:/, "Write if (condition) { … } else { … }, and while (condition) { … }."],
  [/(?<![\w.])[\d.]+ ?(?:[mun]?s|[kKMG]i?B)\b/, 'Put a quantity in quotes, as in { rtt: "10 ms" }.'],
  [/\bf""/, "Write an f-string as a template string, in backticks, and format a number with x.toFixed(2)."],
  [/\[[-\w ]*:[-\w :]*\]/, "Write a slice as array.slice(from, to), such as ROWS.slice(0, 5)."],
  [/ (?:and|or) |\bnot /, "Write &&, ||, and ! for and, or, and not."],
];

export const plainWord = (name: string): string => name.toLowerCase().replaceAll("_", "");

/** Returns the advice for a name, in any spelling: `set_title`, `setTitle`, and `title` are the same. */
export function habitIn(habits: Habits, name: string): string | undefined {
  const word = plainWord(name).replace(/^set/, "");
  return Object.entries(habits).find(([names]) => names.split(" ").includes(word))?.[1];
}

/** Returns advice for a package that cannot be imported. */
export function packageAdvice(specifier: string, isMissing: boolean): string | undefined {
  const name = specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/");
  const advice = habitIn(LIBRARIES, name.split(".")[0]);
  return advice
    ? filledIn(advice)
    : isMissing && specifier === name
      ? `Install it in your project: npm install ${name}`
      : undefined;
}

/** Replaces the placeholders of advice, given the code of a result. */
export const filledIn = (advice: string, result = "result"): string =>
  advice
    .replaceAll("ROWS", "RESULT.records()")
    .replaceAll("CHART", "RESULT.plot()")
    .replaceAll("RESULT", () => result);
