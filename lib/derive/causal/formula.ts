/**
 * Writes a causal graph as a formula of delays and disk writes.
 *
 * Terms are built in a markup first: `<3>` is node 3, `<N3>` is the third-nearest node, `Q2` is a named quorum, and
 * `#` is a quorum's rank.
 */

import type { Symbols } from "../../formula/field-symbols.ts";
import type { Written } from "../../formula/item-list.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { typeset } from "../algebra/notation.ts";
import { termOf } from "../algebra/read-term.ts";
import { valueAt } from "../algebra/terms.ts";
import type { Graph } from "./graph.ts";

export interface CausalFormula extends Written {
  /** The equations of the named quorums. */
  readonly parts: readonly Written[];
  /** The cluster sizes at which this formula was found. */
  readonly nodes: readonly number[];
}

interface Line {
  readonly markup: string;
  readonly needed: number;
  readonly size: number;
}

const sum = (terms: readonly string[]): string =>
  terms.join(" + ").replace(/d\((<\w+>), (<\w+>)\)((?: \+ t_\w+)*) \+ d\(\2, \1\)/g, "R($1, $2)$3") || "0";
const ordered = (texts: readonly string[]): string[] => [...texts].sort((a, b) => (a < b ? -1 : 1));

/** Writes the members of a quorum. Members that differ only in their sender become one term over j. */
function membersText(
  members: readonly (readonly [sender: string, text: string])[],
  nodes: readonly string[],
): string {
  const patterns = members.map(([sender, text]) => text.replaceAll(sender, "<j>"));
  const texts = [...new Set(patterns)].flatMap((pattern) => {
    const alike = members.filter((_, i) => patterns[i] === pattern);
    const senders = alike.map(([sender]) => sender);
    if (alike.length === 1 || new Set(senders).size < alike.length) return alike.map(([, text]) => text);
    const others = ordered(nodes.filter((node) => !senders.includes(node)));
    const isShort = others.length > 0 && others.length <= 2;
    return `${pattern} for j ${isShort ? `≠ ${others.join(", ")}` : `= ${senders.join(", ")}`}`;
  });
  return ordered(texts).join("; ");
}

const RANKED_TRIP = /R\(<L>, <N(\d+)>\)/g;

/** Returns true only if the first path is never longer than the second, in any geography. */
function isAtMost(short: readonly string[], long: readonly string[]): boolean {
  const rank = (term: string): number => Number(term.replace(RANKED_TRIP, "$1"));
  const left = sum(long).split(" + ");
  return (short.length === 0 ? [] : sum(short).split(" + ")).every((term) => {
    const index = left.findIndex((other) => other === term || rank(other) >= rank(term));
    return index >= 0 && left.splice(index, 1).length > 0;
  });
}

/** Returns the path that completes a quorum, if the paths have the same order in any geography. */
function decidingPath(paths: readonly string[][], needed: number): string[] | undefined {
  const position = (path: readonly string[]): number => paths.filter((other) => isAtMost(other, path)).length;
  const sorted = [...paths].sort((a, b) => position(a) - position(b));
  return sorted.slice(1).every((path, i) => isAtMost(sorted[i], path)) ? sorted[needed - 1] : undefined;
}

/** Returns the latency at the client, and then the quorums Q1, Q2, and so on. */
function linesOf(
  { steps, actions, reply, replies, needed: awaited, nearest }: Graph,
  isRanked: boolean,
): Line[] {
  const nodes = nearest.length;
  const name = (node: number): string =>
    node === nearest[0] ? "<L>" : isRanked ? `<N${nearest.indexOf(node)}>` : `<${node}>`;
  const nodeOf = (step: number): number => actions[steps[step].action]?.at ?? nodeOf(steps[step].after[0]);
  const lines: Line[] = [];
  const named = (markup: string, needed: number, size: number): string =>
    `Q${lines.findIndex((line) => line.markup === markup && line.needed === needed) + 1 || lines.push({ markup, needed, size })}`;
  const known: string[][] = [[]];
  /** @param lists the terms of each step in `after` */
  const quorum = (needed: number, after: readonly number[], lists: string[][], here: string): string[] => {
    const deciding = isRanked ? decidingPath(lists, needed) : undefined;
    if (deciding !== undefined) return deciding;
    let shared = 0;
    while (lists.every((list) => shared < list.length && list[shared] === lists[0][shared])) shared++;
    const own = (text: string): string => (here === "<L>" ? text : text.replaceAll(here, "<i>"));
    const members = after.map(
      (member, i) =>
        [own(name(actions[steps[member].action]?.from ?? -1)), own(sum(lists[i].slice(shared)))] as const,
    );
    const markup = `#[${membersText(
      members,
      Array.from({ length: nodes }, (_, node) => own(name(node))),
    )}]`;
    return [
      ...lists[0].slice(0, shared),
      `${named(markup, needed, after.length)}${markup.includes("<i>") ? `(${here})` : ""}`,
    ];
  };
  const ownTerms = ({ kind, from, at, size }: Graph["actions"][number]): string[] =>
    kind === "send"
      ? [`d(${name(from)}, ${name(at)})`]
      : kind === "disk"
        ? ["t_fsync"]
        : size > 0
          ? ["t_work"]
          : [];
  const termsOf = (step: number): string[] => {
    const { action, needed, after } = steps[step];
    known[step] ??=
      action < 0
        ? quorum(needed, after, after.map(termsOf), name(nodeOf(step)))
        : [...termsOf(after[0]), ...ownTerms(actions[action])];
    return known[step];
  };
  const toClient = (step: number): string[] => [...termsOf(step), `d(${name(nodeOf(step))}, c)`];
  const wholePath = (): string[] => {
    if (awaited > 1) return ["d(c, L)", ...quorum(awaited, replies, replies.map(toClient), "<L>")];
    return nodeOf(reply) === nearest[0] ? ["R(c, L)", ...termsOf(reply)] : ["d(c, L)", ...toClient(reply)];
  };
  const markup = sum(wholePath());
  const main = markup.replace(RANKED_TRIP, (_, rank) =>
    named("#[R(<L>, <j>) for j ≠ <L>]", Number(rank), nodes - 1),
  );
  return [{ markup: main, needed: 1, size: 1 }, ...lines];
}

/** Usual quorum sizes, up to a constant. */
const SIZES = [
  "floor(nodes/2)",
  "ceil(nodes/2)",
  "floor(2*nodes/3)",
  "ceil(2*nodes/3)",
  "floor(3*nodes/4)",
  "ceil(3*nodes/4)",
  "floor((nodes-1)/3)",
  "2*floor((nodes-1)/3)",
];

/** Writes a quorum's rank so that it holds for every shape. Returns null if no setting or usual size fits. */
function rankOf(lines: readonly (Line & { readonly shape: Shape })[], symbols: Symbols): Written | null {
  if (lines.every(({ needed, size }) => needed === size)) return { text: "max", latex: "\\max" };
  if (lines.every(({ needed }) => needed === 1)) return { text: "min", latex: "\\min" };
  for (const term of ["0", ...Object.keys(lines[0].shape), ...SIZES]) {
    const [offset, ...others] = lines.map(({ needed, shape }) => needed - valueAt(termOf(term), shape));
    if (others.some((other) => other !== offset)) continue;
    const rank =
      term === "0"
        ? String(offset)
        : offset === 0
          ? term
          : `${term} ${offset > 0 ? "+" : "-"} ${Math.abs(offset)}`;
    const { text, latex } = typeset(termOf(rank), symbols);
    const ordinal =
      term === "0"
        ? `${text}${(!/1.$/.test(text) && ["th", "st", "nd", "rd"][offset % 10]) || "th"}`
        : `${text.includes(" ") ? `(${text})` : text}-th`;
    return { text: `the ${ordinal} smallest of `, latex: `\\operatorname{smallest}_{${latex}}` };
  }
  return null;
}

function render(markup: string, rank: Written): Written {
  const plain = markup.replace(/[<>]/g, "");
  const latex = plain
    .replace(/t_(\w+)/g, "t_{\\mathrm{$1}}")
    .replace(/([QN])(\d+)/g, "$1_{$2}")
    .replaceAll(" for ", " \\text{ for } ")
    .replaceAll("≠", "\\ne");
  return {
    text: plain.replace(/#\[(.*)\]/, `${rank.text}{$1}`),
    latex: latex.replace(/#\[(.*)\]/, `${rank.latex}\\{$1\\}`),
  };
}

const NEAREST: Written = {
  text: "Nk = the k-th nearest node to L",
  latex: "N_k = \\text{the } k\\text{-th nearest node to } L",
};

/**
 * Writes the first graph's formula. It is in terms of n and the settings if at least two other graphs have the
 * same form.
 *
 * @param isRanked whether to name nodes by their distance from L instead of by their numbers
 */
export function formulaOf(
  graphs: readonly (readonly [shape: Shape, graph: Graph])[],
  symbols: Symbols,
  isRanked: boolean,
): CausalFormula {
  const all = graphs.map(([shape, graph]) => ({ shape, lines: linesOf(graph, isRanked) }));
  const markups = all.map(({ lines }) => lines.map(({ markup }) => markup));
  const alike = all.filter((_, i) => String(markups[i]) === String(markups[0]));
  const ranks = markups[0].flatMap(
    (_, i) =>
      rankOf(
        alike.map(({ shape, lines }) => ({ ...lines[i], shape })),
        symbols,
      ) ?? [],
  );
  if (ranks.length < markups[0].length || alike.length === 2)
    return formulaOf(graphs.slice(0, 1), symbols, isRanked);
  const [main, ...quorums] = markups[0];
  const nodes = alike.map(({ shape }) => shape.nodes).sort((a, b) => a - b);
  const legend = markups[0].some((markup) => markup.includes("<N")) ? [NEAREST] : [];
  if (quorums.length === 1 && main.split("Q1").length === 2 && !main.includes("Q1("))
    return { ...render(main.replace("Q1", quorums[0]), ranks[1]), parts: legend, nodes };
  const parts = quorums.map((markup, i) =>
    render(`Q${i + 1}${markup.includes("<i>") ? "(i)" : ""} = ${markup}`, ranks[i + 1]),
  );
  return { ...render(main, ranks[0]), parts: [...parts, ...legend], nodes };
}
