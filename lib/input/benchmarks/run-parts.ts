/** Removes the sections of a report that describe only a part of a run, so that they are not read as further runs. */

/** One kind of partial section. */
interface Part {
  readonly section: RegExp;
  /** Matches the lines of the section that hold its numbers. */
  readonly numbers: RegExp;
  /** Matches a report that has such sections beside the whole, also after their numbers are removed. */
  readonly sign: RegExp;
  readonly note: string;
}

const PARTS: readonly Part[] = [
  {
    section: /█ (?:SCENARIO|GROUP):[^█]*/g,
    numbers: /^.*\.{2,}: .*$/gm,
    sign: /(?:█ TOTAL RESULTS|http_reqs\.)[\s\S]*█ (?:SCENARIO|GROUP):/,
    note: "read k6's total results, and left out those of its scenarios and groups",
  },
  {
    section: /(?:BEST RUN|WORST RUN|RUN #\d+) RESULTS[\s\S]*?^Totals .*$/gm,
    numbers: /.+/g,
    sign: /AGGREGATED AVERAGE RESULTS/,
    note: "read memtier's aggregated results, and left out those of its single runs",
  },
  {
    section: /\b\d+ records sent, .* 50th.*(?=\s+\d+ steady state records sent)/g,
    numbers: /.+/g,
    sign: /\d steady state records sent/,
    note: "read the steady state, and left out the total that includes the warm-up",
  },
];

/** Returns a report without its partial sections. Line numbers stay the same. */
export const withoutParts = (text: string): string =>
  PARTS.filter(({ sign }) => sign.test(text)).reduce(
    (rest, { section, numbers }) => rest.replace(section, (found) => found.replace(numbers, "")),
    text,
  );

/** Says which sections were left out of a run. */
export const partNotes = (text: string): string[] =>
  PARTS.filter(({ sign }) => sign.test(text)).map(({ note }) => note);
