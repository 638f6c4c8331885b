/** Adds up forms as short terms, in which sizes and bandwidths have the same unit. */

import {
  call,
  isOne,
  isZero,
  ONE,
  product,
  sum,
  symbol,
  type Term,
  textOf,
  unmarked,
  ZERO,
} from "../algebra/terms.ts";
import type { CountFinder } from "../laws/fitted-counts.ts";
import { type Form, formWith } from "../laws/forms.ts";
import { BANDWIDTHS } from "../trace/costs.ts";

/** A count, and the size or the time that it multiplies. */
type Pair = readonly [count: Term, unit: Term];

const PAYLOAD = symbol("payload");
const HEADER = symbol("header");
const FIELD_SIZE = symbol("fieldSize");
const MESSAGE = sum([PAYLOAD, HEADER]);

const isSame = (a: Term, b: Term): boolean => textOf(a) === textOf(b);
const lengthOf = (count: Term): number => textOf(unmarked(count)).length;

export class FormTerms {
  private readonly finder: CountFinder;

  constructor(finder: CountFinder) {
    this.finder = finder;
  }

  /** Returns the bytes to which a cost per byte applies. */
  private size(form: Form, cost: string): Pair {
    const [count, size] = this.sizeWithoutFields(form, cost);
    const fields = form[`${cost}:field`] ?? ZERO;
    if (isZero(fields)) return [count, size];
    if (isZero(count)) return [fields, FIELD_SIZE];
    if (isSame(fields, count)) return [count, sum([size, FIELD_SIZE])];
    return [ONE, sum([product([count, size]), product([fields, FIELD_SIZE])])];
  }

  private sizeWithoutFields(form: Form, cost: string): Pair {
    const payloads = form[`${cost}:payload`] ?? ZERO;
    const headers = form[`${cost}:header`] ?? ZERO;
    if (isZero(headers)) return [payloads, PAYLOAD];
    if (isZero(payloads)) return [headers, HEADER];
    const more = this.finder.difference(headers, payloads);
    if (isZero(more)) return [payloads, MESSAGE];
    if (isZero(this.finder.difference(more, payloads))) return [payloads, sum([MESSAGE, HEADER])];
    const isShorter = this.finder.isAtMost(ZERO, more) && lengthOf(more) < lengthOf(headers);
    const [first, others] = isShorter ? [MESSAGE, more] : [PAYLOAD, headers];
    return [ONE, sum([product([payloads, first]), product([others, HEADER])])];
  }

  /** Returns the bytes that a link or a disk carries. */
  bytes(form: Form, cost = "bandwidth"): Term {
    return product(this.size(form, cost));
  }

  private pairs(form: Form): Pair[] {
    const costs = [...new Set(Object.keys(form).map((atom) => atom.split(":")[0]))];
    return costs.map((cost): Pair => {
      if (form[cost] !== undefined) return [form[cost], symbol(cost)];
      const [count, size] = this.size(form, cost);
      return [
        count,
        BANDWIDTHS.includes(cost) ? product([size], [symbol(cost)]) : product([size, symbol(cost)]),
      ];
    });
  }

  /** Returns the time of a form. CPU times with equal counts share one factor, as in 2·(send + receive). */
  time(form: Form): Term {
    const groups = Map.groupBy(this.pairs(form), ([count, time]) => {
      const sharesFactor = !isOne(count) && time.kind === "symbol" && !["delay", "fsync"].includes(time.name);
      return textOf(sharesFactor ? count : time);
    });
    return sum(
      [...groups.values()].map((pairs) => product([pairs[0][0], sum(pairs.map(([, time]) => time))])),
    );
  }

  /** Returns the maximum of several forms, with everything that they share in front. */
  maximum(forms: readonly Form[]): Term {
    if (forms.length === 1) return this.time(forms[0]);
    // Paths that cross the network belong together. A path through one busy node stands beside them.
    const crossing = forms.filter((form) => form["delay"] !== undefined);
    const local = forms.filter((form) => !crossing.includes(form));
    if (crossing.length > 0 && local.length > 0)
      return call("max", [this.maximum(crossing), this.maximum(local)]);
    const common = this.common(forms);
    return sum([this.time(common), this.maximumOfRests(forms.map((form) => this.without(form, common)))]);
  }

  private maximumOfRests(rests: readonly Form[]): Term {
    const pairs = rests.map((rest) => this.pairs(rest));
    const [count = ZERO] = pairs[0][0] ?? [];
    if (pairs.every((own) => own.length === 1 && isSame(own[0][0], count)))
      return product([
        count,
        call(
          "max",
          pairs.map(([[, time]]) => time),
        ),
      ]);
    const [sharing = []] = Object.keys(Object.assign({}, ...rests))
      .map((atom) => rests.filter((rest) => rest[atom] !== undefined))
      .filter((group) => group.length > 1 && group.length < rests.length)
      .filter((group) => Object.keys(this.common(group)).length > 0)
      .sort((a, b) => b.length - a.length);
    const others = rests.filter((rest) => !sharing.includes(rest)).map((rest) => this.time(rest));
    return call("max", sharing.length === 0 ? others : [this.maximum(sharing), ...others]);
  }

  /** Returns, for each atom of all forms, the count that is the smallest at every shape, if there is one. */
  private common(forms: readonly Form[]): Form {
    const shared = Object.keys(forms[0]).map((atom) => {
      const counts = forms.map((form) => form[atom] ?? ZERO);
      const least = counts.find((count) => counts.every((other) => this.finder.isAtMost(count, other)));
      return [atom, least ?? ZERO] as const;
    });
    return formWith(shared);
  }

  private without(form: Form, part: Form): Form {
    const rest = Object.entries(form).map(
      ([atom, own]) =>
        [atom, part[atom] === undefined ? own : this.finder.difference(own, part[atom])] as const,
    );
    return formWith(rest);
  }
}
