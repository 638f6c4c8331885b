/**
 * Mutation tests for the queueing, balancing, and sharding models. A model with one small error in one
 * equation must fail at its reference points.
 *
 * The mutations swap + with − or * with /, drop an operand, change a number by one, negate a comparison, or
 * swap the branches of a conditional. A mutant is killed if it fails to load or misses a reference point. It
 * fails to load if its dimensions are wrong or an input no longer has any effect. Each survivor is listed
 * with its reason.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readEquation } from "../formula/equation.ts";
import type { Arithmetic, Expression } from "../formula/expression.ts";
import { type AnyModel, defineModel } from "../formula/model.ts";
import { gives, MODELS, REFERENCE_POINTS } from "./reference-models.fixture.ts";

/**
 * The common tail of the `kraemerLangenbachBelz` keys in `SURVIVORS`, which maps each surviving mutant to the
 * reason that it is harmless.
 */
const KLB =
  "((arrivalScv < 1) ? ((((-2) * (1 - utilisation)) * ((1 - arrivalScv) ^ 2)) / ((3 * utilisation) * spread)) : (((-(1 - utilisation)) * (arrivalScv - 1)) / (arrivalScv + (4 * serviceScv)))))";
const SURVIVORS: Readonly<Record<string, string>> = {
  "ballsInBins: emptyShare = ((bins > 0) ? exp((balls * log1p(((-1) / bins)))) : 0)":
    "with one bin, exp(−∞) is 0 anyway; the conditional only protects the derivative",
  [`kraemerLangenbachBelz: exponent = ((spread == 0) ? 1 : ${KLB}`]:
    "with no variability, the wait is 0 regardless of the exponent",
  [`kraemerLangenbachBelz: exponent = ((spread == 0) ? (-1) : ${KLB}`]:
    "with no variability, the wait is 0 regardless of the exponent",
  [`kraemerLangenbachBelz: exponent = ((spread == (-1)) ? 0 : ${KLB}`]:
    "with no variability, the exponent is −∞ and the wait is still 0; the conditional only protects the derivative",
  "mg1: third = ((thirdMomentRatio > 1) ? thirdMomentRatio : ((1 + serviceScv) * (1 + (2 * serviceScv))))":
    "a given ratio is at least (1 + C²)² >= 1, and if it is 1, the gamma distribution's ratio is also 1",
};

const replaced = <T>(list: readonly T[], at: number, by: T): T[] =>
  list.map((old, i) => (i === at ? by : old));

/** Formats an expression as fully parenthesized equation text. */
function textOf(e: Expression): string {
  switch (e.kind) {
    case "number":
      return e.value < 0 ? `(${e.value})` : String(e.value);
    case "symbol":
      return e.name;
    case "negate":
      return `(-${textOf(e.of)})`;
    case "not":
      return `(not ${textOf(e.of)})`;
    case "choose":
      return `(${textOf(e.when)} ? ${textOf(e.yes)} : ${textOf(e.no)})`;
    case "call":
      return `${e.name}(${e.args.map(textOf).join(", ")})`;
    default:
      return `(${textOf(e.left)} ${e.op} ${textOf(e.right)})`;
  }
}

const SWAPPED: Readonly<Record<Arithmetic, Arithmetic | null>> = {
  "+": "-",
  "-": "+",
  "*": "/",
  "/": "*",
  "^": null,
};
const TURNED = { "<": ">=", ">=": "<", ">": "<=", "<=": ">", "==": "!=", "!=": "==" } as const;

/** Returns the mutations of the root node of an expression. */
function wrong(e: Expression): Expression[] {
  switch (e.kind) {
    case "number":
      return [
        { ...e, value: e.value + 1 },
        { ...e, value: e.value - 1 },
      ];
    case "arithmetic": {
      const op = SWAPPED[e.op];
      return [...(op === null ? [] : [{ ...e, op }]), e.left, ...(e.op === "^" ? [] : [e.right])];
    }
    case "negate":
      return [e.of];
    case "choose":
      return [{ ...e, yes: e.no, no: e.yes }];
    case "compare":
      return [{ ...e, op: TURNED[e.op] }];
    default:
      return [];
  }
}

/** Returns every expression that differs from `e` by one mutation. */
function mutantsOf(e: Expression): Expression[] {
  const inside = (part: Expression, put: (mutant: Expression) => Expression): Expression[] =>
    mutantsOf(part).map(put);
  const here = wrong(e);
  switch (e.kind) {
    case "arithmetic":
    case "compare":
    case "logic":
      return [
        ...here,
        ...inside(e.left, (left) => ({ ...e, left })),
        ...inside(e.right, (right) => ({ ...e, right })),
      ];
    case "negate":
    case "not":
      return [...here, ...inside(e.of, (of) => ({ ...e, of }))];
    case "choose":
      return [
        ...here,
        ...inside(e.when, (when) => ({ ...e, when })),
        ...inside(e.yes, (yes) => ({ ...e, yes })),
        ...inside(e.no, (no) => ({ ...e, no })),
      ];
    case "call":
      return [
        ...here,
        ...e.args.flatMap((arg, i) => inside(arg, (mutant) => ({ ...e, args: replaced(e.args, i, mutant) }))),
      ];
    default:
      return here;
  }
}

function killed(model: AnyModel, equations: readonly string[]): boolean {
  let mutant: AnyModel;
  try {
    mutant = defineModel({ ...model, equations } as Parameters<typeof defineModel>[0]) as unknown as AnyModel;
  } catch {
    return true;
  }
  return !REFERENCE_POINTS[model.id].every((point) => gives(mutant, point));
}

test("at least 95% of equation mutants are killed, and each survivor has a listed reason", (context) => {
  let total = 0;
  const lives: string[] = [];
  for (const model of MODELS) {
    assert.ok(!killed(model, model.equations), `${model.id} fails without a mutation`);
    for (const [i, text] of model.equations.entries()) {
      const { target, expression } = readEquation(model.id, text);
      for (const mutant of mutantsOf(expression)) {
        total++;
        const wrongText = `${target} = ${textOf(mutant)}`;
        if (!killed(model, replaced(model.equations, i, wrongText))) lives.push(`${model.id}: ${wrongText}`);
      }
    }
  }
  assert.ok(total > 1000, `${total} mutants`);
  assert.deepEqual(
    lives.sort((a, b) => (a < b ? -1 : 1)),
    Object.keys(SURVIVORS).sort((a, b) => (a < b ? -1 : 1)),
  );
  const dead = `${total - lives.length} of ${total} killed`;
  assert.ok(lives.length <= 0.05 * total, dead);
  context.diagnostic(dead);
});
