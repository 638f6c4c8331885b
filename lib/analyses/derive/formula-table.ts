/** The table that compares protocols by their formulas. */

import { show, UsageError } from "../../core/errors.ts";
import { latexText } from "../../core/latex-text.ts";
import type { Formula } from "../../derive/print/formulas.ts";
import { coveredRequests } from "../../derive/print/geography.ts";
import type { ItemRow } from "../../formula/item-list.ts";
import { nameOf, usedNames, wordsIn } from "../../formula/item-list.ts";
import { type TableColumn, type TableFileOptions, TextTable } from "../../views/tables/text-table.ts";
import { Derivation } from "./derivation.ts";

const HEADINGS = [
  "message delays",
  "messages",
  "bytes sent by the busiest node",
  "disk writes on the path",
  "capacity",
];
const COLUMNS: readonly TableColumn[] = ["protocol", ...HEADINGS].map((heading) => ({
  heading,
  align: "left",
}));
/** Each column's fraction of the line in LaTeX. */
const WIDTHS = [0.13, 0.12, 0.13, 0.17, 0.1, 0.35];

const SITE_SYMBOLS =
  " $L$: the node that gets the request; $R$: round trip; $d$: one-way delay; $W$: wait under load.";

type Row = readonly [name: string, formulas: readonly Formula[]];

class FormulaTable extends TextTable {
  readonly #rows: readonly Row[];
  readonly #latexNote: string;

  constructor(rows: readonly Row[], note: string, latexNote: string) {
    super(
      COLUMNS,
      rows.map(([name, formulas]) => [
        name,
        ...formulas.map(({ text, exact }) => `${exact ? "" : "≈ "}${text}`),
      ]),
      rows.map(([protocol, [messageDelays, messages, bytes, diskWrites, capacity]]) => ({
        protocol,
        messageDelays,
        messages,
        bytes,
        diskWrites,
        capacity,
      })),
      [note],
    );
    this.#rows = rows;
    this.#latexNote = latexNote;
  }

  /** Returns a booktabs table that fills the line. Long formulas wrap, so it takes no `width`. */
  override latex({ note = true }: TableFileOptions = {}): string {
    const math = ({ latex, exact }: Formula): string =>
      `$${exact ? "" : "\\approx "}${latex.replaceAll(",\\; ", ",\\allowbreak\\; ")}$`;
    const line = (cells: readonly string[]): string =>
      `${cells.map((cell) => `\\raggedright ${cell}`).join(" & ")} \\tabularnewline`;
    const columns = WIDTHS.map((share) => `p{\\dimexpr ${share}\\linewidth - 2\\tabcolsep\\relax}`).join("");
    return [
      `{\\small\\relpenalty=10000\\setlength{\\tabcolsep}{3pt}\\begin{tabular}{${columns}}`,
      "\\toprule",
      line(COLUMNS.map(({ heading }) => heading)),
      "\\midrule",
      ...this.#rows.map(([name, formulas]) => line([latexText(name), ...formulas.map(math)])),
      "\\bottomrule",
      ...(note
        ? [
            `\\multicolumn{${COLUMNS.length}}{p{\\dimexpr\\linewidth - 2\\tabcolsep\\relax}}{\\footnotesize ${this.#latexNote}}`,
          ]
        : []),
      "\\end{tabular}}",
    ].join("\n");
  }
}

/** States a protocol's formulas for any geography in LaTeX, with the requests and sizes that they cover. */
const geographySentences = (name: string, { geography, latency }: Derivation): string[] =>
  (geography?.formulas ?? []).map(({ kind, latex, parts, share, nodes }) => {
    const equations = [`T(c) = ${latex} + W`, ...parts.map((part) => part.latex)].map((one) => `$${one}$`);
    const requests = latexText(`${coveredRequests(kind, share, latency.slowPath !== null)} in ${name}`);
    return ` ${requests} from site $c$ takes ${equations.join(", ")} (found for $n = ${nodes.join(", ")}$${geography?.hasDisk ? "" : ", without disks"}).`;
  });

/**
 * Returns the table that compares protocols per write: message delays, messages, bytes at the busiest node, disk
 * writes, and capacity, as expressions in n. Its `latex`, `markdown`, and `save` methods format it for a paper.
 *
 * @param derivations results of `derive`, as a list or by the names to show
 * @throws UsageError for anything else
 * @example
 * formulaTable([await study(scenario("station")).derive()]).cells[0][5]; // => "min(1/(t_send + t_recv), b/s)"
 */
export function formulaTable(
  derivations: readonly Derivation[] | Readonly<Record<string, Derivation>>,
): TextTable {
  const named = Object.entries(derivations ?? {});
  if (named.length === 0 || named.some(([, one]) => !(one instanceof Derivation)))
    throw new UsageError(
      `formulaTable: expected results of derive, such as [await study(scenario("raft")).derive()], got ${show(derivations)}`,
    );
  const rows = named.map(
    ([name, { title, latency, load, capacity }]): Row => [
      Array.isArray(derivations) ? title : name,
      [
        latency.write.messageDelays,
        load.write.messages,
        load.write.busiestBytes,
        latency.write.syncs,
        capacity,
      ],
    ],
  );
  // Two protocols may give one name to different counts, so each row defines its own.
  const counts = named.map(([, one], i) => usedNames(rows[i][1], one.items?.counts));
  const laws = (write: (count: ItemRow) => string, plain = (text: string): string => text): string =>
    counts
      .flatMap((own, i) =>
        own.map((count) => ` In ${plain(rows[i][0])}, ${write(count)} (${plain(count.label)}).`),
      )
      .join("");
  const words = wordsIn([
    ...rows.flatMap(([, formulas]) => formulas),
    ...counts.flat(),
    ...named.flatMap(([, one]) => one.geography?.formulas ?? []),
  ]).difference(new Set(counts.flat().map(nameOf)));
  const symbols = [
    ...new Map(named.flatMap(([, one]) => one.symbols).map((symbol) => [symbol.text, symbol])).values(),
  ].filter(({ text }) => words.has(text));
  const unconfirmed = named.flatMap(([, { validation }], i) =>
    validation.capacity.fits ? [] : [rows[i][0]],
  );
  const sentences = [
    "Per write, derived from simulation. Messages to and from clients are not counted.",
    ...(named.some(([, { load }]) => load.batched !== null)
      ? ["Capacities assume full batches; the other columns do not."]
      : []),
    ...named.flatMap(([, { load }], i) =>
      load.fromNodes === null ? [] : [`The row of ${rows[i][0]} holds for n ≥ ${load.fromNodes}.`],
    ),
    ...named.flatMap(([, { latency }], i) =>
      latency.slowPath === null ? [] : [`The row of ${rows[i][0]} assumes no conflicts.`],
    ),
    ...named.flatMap(([, { validation }], i) =>
      validation.fits ? [] : [`The latency formula of ${rows[i][0]} failed its validation.`],
    ),
    ...(unconfirmed.length === 0
      ? []
      : [`Simulation did not confirm the capacity of ${unconfirmed.join(", ")}.`]),
  ].join(" ");
  const acrossSites = named.flatMap(([, one], i) => geographySentences(rows[i][0], one));
  return new FormulaTable(
    rows,
    `${sentences} ${symbols.map(({ text, meaning }) => `${text}: ${meaning}`).join("; ")}.${laws(({ text }) => text)}`,
    `${latexText(sentences)} ${symbols.map(({ latex, meaning }) => `$${latex}$: ${latexText(meaning)}`).join("; ")}.${laws(({ latex }) => `$${latex}$`, latexText)}${acrossSites.join("")}${acrossSites.length > 0 ? SITE_SYMBOLS : ""}`,
  );
}
