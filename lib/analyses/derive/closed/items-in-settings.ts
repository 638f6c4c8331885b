/** Writes the lists behind a sweep's closed forms in the names of its settings. */

import { mapValues } from "../../../core/collections/records.ts";
import { latexText } from "../../../core/latex-text.ts";
import { collected } from "../../../derive/algebra/shorten.ts";
import {
  namesIn,
  number,
  substituted,
  symbol,
  type Term,
  textOf,
  unmarked,
} from "../../../derive/algebra/terms.ts";
import { itemListOf, type Printer } from "../../../derive/print/listing.ts";
import { withOwnPackets } from "../../../derive/terms/packets.ts";
import type { Structure } from "../../../derive/terms/structure.ts";
import { BANDWIDTHS } from "../../../derive/trace/costs.ts";
import { UNLIMITED } from "../../../derive/trace/inputs.ts";
import type { ShortForms } from "../../../derive/waits/short-forms.ts";
import { paperLatex } from "../../../formula/equation.ts";
import { FIELD } from "../../../formula/field-symbols.ts";
import type { ItemList } from "../../../formula/item-list.ts";
import { type Case, inputAt } from "../../../measure/comparison/bound-inputs.ts";
import { type Binding, bindingOf } from "./in-settings.ts";
import { rangeText } from "./written-form.ts";

/** @param hasClients whether to list the way between the client and the cluster */
export function itemsInSettings(
  structure: Structure,
  forms: ShortForms,
  cases: readonly Case[],
  hasClients: boolean,
): ItemList | null {
  const { counts } = structure.screened.subject;
  const masters = forms.inputs[0]["nodes"] - Number(inputAt(cases[0], "nodes", "one"));
  const isFree = (name: string): boolean =>
    forms.inputs.every((one) => (BANDWIDTHS.includes(name) ? one[name] >= UNLIMITED : one[name] === 0)) &&
    forms.symbols[name].dimension !== "one";
  const hasPackets = forms.inputs.some((one) => one["setupPackets"] > 1) && !isFree("bandwidth");
  const onWire = (term: Term): Term => (hasPackets ? withOwnPackets(term) : term);
  const tex: Record<string, string> = mapValues(FIELD, ([, own]) => own);
  const latexOf = (text: string): string =>
    paperLatex(text, { symbol: (name) => tex[name] ?? `\\mathrm{${name}}`, call: () => "" });
  const meanings = new Map<string, string>();
  /** The symbols that no setting holds. */
  const values = new Map<string, readonly [meaning: string, value: string]>();
  const inSettings = (name: string) => {
    if (isFree(name)) return number(BANDWIDTHS.includes(name) ? Number.POSITIVE_INFINITY : 0);
    if (counts.all.has(name)) tex[name] = forms.symbols[name].tex;
    const binding: Binding | undefined = counts.all.has(name)
      ? { term: symbol(name) }
      : bindingOf(name, forms, cases);
    const { term = symbol(name), setting, constant } = binding ?? {};
    const { meaning } = forms.symbols[name];
    if (term.kind === "symbol") tex[term.name] ??= forms.symbols[name].tex;
    if (setting !== undefined) meanings.set(setting, name === "delay" ? FIELD.rtt[3] : meaning);
    if (constant !== undefined) values.set(constant[0], [meaning, constant[1]]);
    if (binding === undefined) {
      const all = forms.inputs.map((one) => one[name]);
      values.set(name, [`mean ${meaning}`, rangeText(all, forms.symbols[name].dimension)]);
    }
    return term;
  };
  const print: Printer = (given) => {
    const term = onWire(unmarked(given));
    const renamed = substituted(
      term,
      Object.fromEntries(namesIn(term).map((name) => [name, inSettings(name)])),
    );
    const isCount = (name: string): boolean => (forms.symbols[name]?.dimension ?? "time") === "one";
    const text = textOf(collected(renamed, isCount));
    return text === "0" ? null : { text, latex: latexOf(text) };
  };
  const list = itemListOf(structure, print, { masters, hasClients, delays: forms.delays ?? {} });
  const constants = [...values].map(([name, [label, value]]) => ({
    label,
    text: `${name} = ${value}`,
    latex: `${latexOf(name)} = \\text{${latexText(value)}}`,
  }));
  const symbols = [...meanings].map(([text, label]) => ({ label, text, latex: latexOf(text) }));
  return list && { ...list, counts: [...list.counts, ...constants], symbols };
}
