/** The law "printed": a formula, evaluated from its text, gives the numbers that are printed beside it, within 1%. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { evaluate } from "mathjs";
import { sized } from "../../../lib/cases.fixture.ts";
import { randomStreams } from "../../../lib/core/random/random.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { study } from "../../../lib/study/study.ts";

const UNITS: Readonly<Record<string, number>> = { "": 1, B: 1, s: 1, ms: 1e-3, us: 1e-6 };
const SIGNS = {
  "−": "-",
  "·": "*",
  "⌊": "floor(",
  "⌈": "ceil(",
  "⌋": ")",
  "⌉": ")",
  "²": "^2",
  "³": "^3",
  "ln(": "log(",
  λ: "rate",
  ρ: "rho",
};

/** Reads a formula in a paper's notation, in which a number or a parenthesis needs no dot before the next factor. */
function expressionOf(text: string): string {
  const plain = Object.entries(SIGNS).reduce((all, [sign, name]) => all.replaceAll(sign, name), text);
  return plain.replace(/(?<![\w.])([\d.]+)(?=[A-Za-z(])|(\)|\b[A-Za-z])(?=\()/g, "$1$2*");
}

/** Returns the value of a symbol from the page: its equation, or the value that the list of symbols states. */
function valueOn(page: string, name: string, known: Readonly<Record<string, number>>): number {
  if (name in known) return known[name];
  const printed = name === "rho" ? "ρ" : name;
  const equation = new RegExp(`(?:^ *|; )${printed} = (.*?)(?:[:;] |$)`, "m").exec(page);
  if (equation !== null) return formulaOn(page, equation[1], known);
  const [, number, unit] =
    new RegExp(`(?:: |; )${printed} [^;]*\\(([\\d.]+) ?(\\w*)\\)[;.]`).exec(page) ??
    assert.fail(`${name} has no value:\n${page}`);
  return Number(number) * UNITS[unit];
}

function formulaOn(page: string, text: string, known: Readonly<Record<string, number>>): number {
  const expression = expressionOf(text);
  const names = expression.match(/\b[A-Za-z]\w*\b(?!\()/g) ?? [];
  return evaluate(expression, Object.fromEntries(names.map((name) => [name, valueOn(page, name, known)])));
}

const random = randomStreams(7).stream("printed");
const pick = <Item>(items: readonly Item[]): Item => items[random.integer(items.length)];

for (const name of ["zab", "primary-backup", "raft", "multi-paxos"].slice(0, sized(1, 4))) {
  const nodes = pick([3, 5, 7]);
  const payload = pick([2000, 4000, 5000]);
  const bandwidth = pick([2e8, 1e9]);
  const rate = Math.round((pick([0.3, 0.6]) * bandwidth) / 8 / payload / (nodes - 1));
  test(`derive ${name} prints the capacity and the latency that its formulas give`, async () => {
    const settings = { nodes, payload, bandwidth, rate, rtt: 0.001, cpuSend: 2e-6, cpuReceive: 3e-6 };
    const page = String(await study(scenario(name, settings)).derive({ progress: false, workers: 1 }));
    const known = {
      n: nodes,
      s: payload,
      h: 64,
      b: bandwidth / 8,
      rate,
      R: 0.001,
      t_send: 2e-6,
      t_recv: 3e-6,
      t_fsync: 0,
    };
    const find = (pattern: RegExp): string[] =>
      pattern.exec(page)?.slice(1) ?? assert.fail(`${pattern} is not in:\n${page}`);
    const assertGives = ([text]: readonly string[], printed: number): void => {
      const value = formulaOn(page, text, known);
      assert.ok(
        Math.abs(value / printed - 1) <= 0.01,
        `${text} gives ${value}, but the page says ${printed}`,
      );
    };
    const [capacity] = find(/limits it to ([\d,]+)\/s/);
    assertGives(find(/^Capacity = (.*)$/m), Number(capacity.replaceAll(",", "")));
    const [latency, unit] = find(/gives a mean latency of ([\d.]+) (\w+)/);
    assertGives(find(/^Write latency = (.*? W)\b/m), Number(latency) * UNITS[unit]);
    assert.ok(page.split("\n").length <= 35, page);
  });
}
