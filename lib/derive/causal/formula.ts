/**
 * Writes a causal graph as a formula of delays and disk writes.
 *
 * Terms are built in a markup first: `<3>` is node 3, `Q2` is a named quorum, and `#` is a quorum's rank.
 */
import { type Typeset, typeset } from "../notation.ts";
import { INPUTS } from "../symbols.ts";
import { evaluated } from "../terms.ts";
import type { Graph } from "./graph.ts";

export interface CausalFormula extends Typeset {
  /** The equations of the named quorums. */
  readonly parts: readonly Typeset[];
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

/** Returns the latency at the client, and then the quorums Q1, Q2, and so on. */
function linesOf({ steps, actions, reply }: Graph, nodes: number): Line[] {
  const name = (node: number): string => (node === actions[0].at ? "<L>" : `<${node}>`);
  const nodeOf = (step: number): number => actions[steps[step].action]?.at ?? nodeOf(steps[step].after[0]);
  const lines: Line[] = [];
  const known: string[][] = [[]];
  const quorum = (step: number): string[] => {
    const { needed, after } = steps[step];
    const lists = after.map(termsOf);
    let shared = 0;
    while (lists.every((list) => shared < list.length && list[shared] === lists[0][shared])) shared++;
    const here = name(nodeOf(step));
    const own = (text: string): string => (here === "<L>" ? text : text.replaceAll(here, "<i>"));
    const members = after.map(
      (member, i) =>
        [own(name(actions[steps[member].action]?.from ?? -1)), own(sum(lists[i].slice(shared)))] as const,
    );
    const markup = `#[${membersText(
      members,
      Array.from({ length: nodes }, (_, node) => own(name(node))),
    )}]`;
    const index =
      lines.findIndex((line) => line.markup === markup && line.needed === needed) + 1 ||
      lines.push({ markup, needed, size: after.length });
    return [...lists[0].slice(0, shared), `Q${index}${markup.includes("<i>") ? `(${here})` : ""}`];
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
    const { action, after } = steps[step];
    known[step] ??= action < 0 ? quorum(step) : [...termsOf(after[0]), ...ownTerms(actions[action])];
    return known[step];
  };
  const [path, exit] = [termsOf(reply), name(nodeOf(reply))];
  const markup = sum(exit === "<L>" ? ["R(c, L)", ...path] : ["d(c, L)", ...path, `d(${exit}, c)`]);
  return [{ markup, needed: 1, size: 1 }, ...lines];
}

/** Usual quorum sizes, up to a constant. */
const SIZES = [
  "n",
  "floor(n/2)",
  "ceil(n/2)",
  "floor(2*n/3)",
  "ceil(2*n/3)",
  "floor(3*n/4)",
  "ceil(3*n/4)",
  "floor((n-1)/3)",
  "2*floor((n-1)/3)",
];

/** Writes a quorum's rank so that it holds for every cluster size. Returns null if no usual size fits. */
function rankOf(lines: readonly Line[], sizes: readonly number[]): Typeset | null {
  if (lines.every(({ needed, size }) => needed === size)) return { text: "max", latex: "\\max" };
  if (lines.every(({ needed }) => needed === 1)) return { text: "min", latex: "\\min" };
  for (const term of ["0", ...SIZES]) {
    const [offset, ...others] = lines.map(({ needed }, i) => needed - evaluated(term, { n: sizes[i] }));
    if (others.some((other) => other !== offset)) continue;
    const rank =
      term === "0"
        ? String(offset)
        : offset === 0
          ? term
          : `${term} ${offset > 0 ? "+" : "-"} ${Math.abs(offset)}`;
    const { text, latex } = typeset(rank, { n: INPUTS["nodes"] });
    const ordinal =
      term === "0"
        ? `${text}${(!/1.$/.test(text) && ["th", "st", "nd", "rd"][offset % 10]) || "th"}`
        : `${text.includes(" ") ? `(${text})` : text}-th`;
    return { text: `the ${ordinal} smallest of `, latex: `\\operatorname{smallest}_{${latex}}` };
  }
  return null;
}

function render(markup: string, rank: Typeset): Typeset {
  const plain = markup.replace(/[<>]/g, "");
  const latex = plain
    .replace(/t_(\w+)/g, "t_{\\mathrm{$1}}")
    .replace(/Q(\d+)/g, "Q_{$1}")
    .replaceAll(" for ", " \\text{ for } ")
    .replaceAll("≠", "\\ne");
  return {
    text: plain.replace(/#\[(.*)\]/, `${rank.text}{$1}`),
    latex: latex.replace(/#\[(.*)\]/, `${rank.latex}\\{$1\\}`),
  };
}

/**
 * Writes the first graph's formula. It is in terms of n if at least two other sizes are given, and all of
 * them have the same form.
 */
export function formulaOf(graphs: readonly (readonly [nodes: number, graph: Graph])[]): CausalFormula {
  const sizes = graphs.map(([nodes]) => nodes);
  const all = graphs.map(([nodes, graph]) => linesOf(graph, nodes));
  const isAlike =
    graphs.length !== 2 && new Set(all.map((lines) => String(lines.map(({ markup }) => markup)))).size === 1;
  const ranks = isAlike
    ? all[0].flatMap(
        (_, i) =>
          rankOf(
            all.map((lines) => lines[i]),
            sizes,
          ) ?? [],
      )
    : [];
  if (ranks.length < all[0].length) return formulaOf(graphs.slice(0, 1));
  const [main, ...quorums] = all[0].map(({ markup }) => markup);
  const nodes = sizes.sort((a, b) => a - b);
  if (quorums.length === 1 && main.split("Q1").length === 2 && !main.includes("Q1("))
    return { ...render(main.replace("Q1", quorums[0]), ranks[1]), parts: [], nodes };
  const parts = quorums.map((markup, i) =>
    render(`Q${i + 1}${markup.includes("<i>") ? "(i)" : ""} = ${markup}`, ranks[i + 1]),
  );
  return { ...render(main, ranks[0]), parts, nodes };
}
