/** Writes the steps of a request and the work of each role for readers. Every printer of a derivation uses it. */

import { listed } from "../../core/words.ts";
import type { ItemList, ItemRow, ItemSection, Written } from "../../formula/item-list.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import type { Definition, NamedCount, Shape } from "../algebra/named-counts.ts";
import { neededFor } from "../algebra/shorten.ts";
import { RESOURCE_TITLES } from "../algebra/symbols.ts";
import {
  isZero,
  namesIn,
  number,
  partsOf,
  product,
  sum,
  symbol,
  type Term,
  textOf,
  valueAt,
} from "../algebra/terms.ts";
import { FormTerms } from "../terms/form-terms.ts";
import { type DelaySymbols, isDeepest } from "../terms/idle.ts";
import { formOfItems, type Item } from "../terms/items.ts";
import { ALONE, mixesReads } from "../terms/limits.ts";
import { RESOURCES } from "../terms/load.ts";
import type { ItemPath, RequestClass, Step } from "../terms/path-items.ts";
import { type RoleItems, resourceOf } from "../terms/role-items.ts";
import { costInputs } from "../terms/situation.ts";
import type { KindItems, Structure } from "../terms/structure.ts";
import { REPLY, REQUEST } from "../trace/ledger.ts";
import { paperName } from "../trace/roles.ts";
import { numberSettings } from "../trace/screening.ts";
import { bottleneckOf, criticalIndex } from "./formulas.ts";

/** Writes a term in one of the two styles. It returns null if all of its costs are 0. */
export type Printer = (term: Term) => Written | null;

const MAJORITY = ["floor(nodes / 2)", "floor(nodes / 2) + 1"];

/** Returns a count without its division by the nodes that share it. */
const totalOf = (count: Term): Term =>
  count.kind === "product" ? product([{ ...count, under: [] }]) : count;

/** Whether a count has a fraction that no rounding removes. It is then a mean over requests. */
const isMean = (count: Term): boolean =>
  count.kind !== "call" &&
  ((count.kind === "product" && (count.under.length > 0 || !Number.isInteger(count.factor))) ||
    partsOf(count).some(isMean));

/** Says which of several copies a step waits for. */
function copyOf({ kind, from, items }: Step, roles: readonly RoleItems[]): string {
  const countsIn = (all: readonly Item[]): Term[] =>
    all.flatMap((one) => (one.kind === kind && ["send", "out"].includes(one.activity) ? one.count : []));
  const counts = countsIn(items);
  const waited = counts.map(textOf).filter((count) => count !== "1");
  if (waited.length === 0) return "";
  if (items.some(({ isHeadStart }) => isHeadStart)) return ", an early one of the copies that share the link";
  if (items.some(({ activity, count }) => activity === "delay" && textOf(count) !== "1"))
    return ", one after another";
  const sent = roles.filter(({ role }) => role.startsWith(from)).flatMap((role) => countsIn(role.items));
  if (sent.some((count) => waited.includes(textOf(totalOf(count))))) return ", after all copies";
  if (waited.some((count) => MAJORITY.includes(count))) return ", the copy that completes the majority";
  return `, the copy that the reply needs${counts.some(isMean) ? ", at its mean position in the broadcast" : ""}`;
}

const plural = (name: string): string =>
  `${name
    .replace(/(?<=[^aeiou])y$/, "ie")
    .replace(/af$/, "ave")
    .replace(/(s|x|ch)$/, "$1e")}s`;

/** Labels the steps of one class, as in `primary → backups: prePrepare`. Each starts where the previous one ended. */
function stepLabels(
  protocol: AnyProtocol,
  steps: readonly Step[],
  roles: readonly RoleItems[],
): { from: string; text: string }[] {
  const receiverOf = ({ kind, to }: Step): string =>
    protocol.roleNames?.[`to ${kind}`] ?? paperName(protocol, to);
  return steps.map((step, i) => {
    const { kind, isOfClient, items } = step;
    const earlier = steps[i - 1];
    const entry =
      (isOfClient ? undefined : protocol.roleNames?.[`to ${REQUEST}`]) ?? paperName(protocol, step.from);
    const from =
      i === 0 ? entry : earlier.to === step.from ? receiverOf(earlier) : paperName(protocol, step.from);
    const timer = items.find(({ activity }) => activity === "timer");
    const after = timer === undefined ? "" : `, after the timer ${timer.kind}`;
    if (kind === REPLY && !isOfClient) return { from, text: `${from} replies${after}` };
    const to = step.isBroadcast ? plural(receiverOf(step)) : receiverOf(step);
    return { from, text: `${from} → ${to}: ${kind}${copyOf(step, roles)}${after}` };
  });
}

const VERBS: Partial<Record<Item["activity"], string>> = {
  send: "sends",
  reply: "sends",
  receive: "receives",
  disk: "writes to disk after",
};

class Lister {
  private readonly structure: Structure;
  private readonly print: Printer;
  private readonly terms: FormTerms;
  private readonly delays: DelaySymbols;
  /** The symbols that have been printed. */
  readonly printed = new Set<string>();

  constructor(structure: Structure, print: Printer, delays: DelaySymbols) {
    this.structure = structure;
    this.delays = delays;
    this.print = print;
    this.terms = new FormTerms(structure.finder);
  }

  private written(term: Term): Written | null {
    const written = isZero(term) ? null : this.print(term);
    if (written !== null) for (const name of namesIn(term)) this.printed.add(name);
    return written;
  }

  private row(label: string, term: Term): ItemRow[] {
    const written = this.written(term);
    return written === null ? [] : [{ label, ...written }];
  }

  private time(items: readonly Item[]): Term {
    return this.terms.time(formOfItems(this.structure.screened.subject, items));
  }

  private delayOf({ isOfClient }: Step): string | undefined {
    return isOfClient ? this.delays.client : this.delays.path;
  }

  /** Gives each symbol for the network's delay one row, which names the messages that it covers. */
  private network(steps: readonly Step[], isShared: boolean): ItemRow[] {
    return [this.delays.path, this.delays.client].flatMap((name) => {
      const own = steps.filter((step) => this.delayOf(step) === name);
      if (name === undefined || own.length === 0) return [];
      const kinds = own.flatMap(({ kind, items }) =>
        items.some(({ cost }) => cost === "delay") ? kind : [],
      );
      const of = kinds.length === 0 ? "" : ` of ${listed(kinds)}`;
      return this.row(`network's delay${of}${isShared ? ", as a mean over all requests" : ""}`, symbol(name));
    });
  }

  private ofClass(
    { entry, kinds, share, steps }: RequestClass,
    { classes }: ItemPath,
    roles: readonly RoleItems[],
    title: string,
  ): ItemSection {
    const { protocol } = this.structure.screened.subject;
    const others = classes.filter((one) => one.steps !== steps);
    const own = kinds.filter((kind) => others.some((one) => !one.kinds.includes(kind)));
    const absent = [...new Set(others.flatMap((one) => one.kinds))].filter((kind) => !kinds.includes(kind));
    const which = others.some((one) => one.entry === entry)
      ? `causes ${listed(own) || `no ${absent.join(" or ")}`}`
      : `enters at the ${paperName(protocol, entry)}`;
    const labels = stepLabels(protocol, steps, roles);
    const isShown = (step: Step): boolean => !step.isOfClient || step.from !== step.to;
    return {
      title: others.length === 0 ? title : `${title} that ${which}`,
      rows: [
        ...(others.length === 0 ? [] : this.row("fraction of all", share)),
        ...steps.flatMap((step, i) => {
          // Printing a cost defines its symbol, so a delay that another symbol covers is not printed.
          const isCovered = ({ cost }: Item): boolean => cost === "delay" && this.delayOf(step) !== undefined;
          const items = isShown(step) ? step.items.filter((item) => !isCovered(item)) : [];
          const arrival = items.filter(
            ({ kind, activity }) => kind === REQUEST && ["in", "receive"].includes(activity),
          );
          const rest = items.filter((item) => !arrival.includes(item));
          return [
            ...this.row(`${labels[i].from} receives the request`, this.time(arrival)),
            ...this.row(labels[i].text, this.time(rest)),
          ];
        }),
        ...this.network(steps, others.length > 0 || mixesReads(this.structure)),
      ],
    };
  }

  steps({ paths, roles }: KindItems, request: string): ItemSection[] {
    const forms = paths.map(({ form }) => form);
    const inFormula = paths.filter(
      ({ form }) => this.delays.path === undefined || isDeepest(this.structure.finder, form, forms),
    );
    const critical =
      inFormula[
        criticalIndex(
          this.structure,
          inFormula.map(({ form }) => form),
        )
      ];
    const sectionsOf = (path: ItemPath, title: string): ItemSection[] =>
      path.classes.map((one) => this.ofClass(one, path, roles, `${title} of a ${request}`));
    const others = inFormula.filter((path) => path !== critical);
    const details = others.flatMap((path) => sectionsOf(path, "At other costs or sizes, the steps"));
    return [
      ...(critical ? sectionsOf(critical, "Steps") : []),
      ...details.map((one) => ({ ...one, isDetail: true })),
    ];
  }

  /** Writes the messages or the disk writes of one kind as their count times their size. */
  private messages(label: string, counted: readonly Item[], sized: readonly Item[]): ItemRow[] {
    const count = this.written(sumOfCounts(counted.map((one) => one.count)));
    const { subject } = this.structure.screened;
    const each = (item: Item): Term =>
      this.terms.bytes(formOfItems(subject, [{ ...item, cost: "bandwidth", count: number(1) }]));
    const size = sized.length === 1 ? this.written(each(sized[0])) : null;
    if (count === null) return [];
    if (size === null) return [{ label, ...count }];
    const factors = (part: keyof Written): string[] =>
      [count, size].map((one) =>
        / [-+−] /.test(one.text.replace(/\(.*\)/, "")) ? `(${one[part]})` : one[part],
      );
    return [{ label, text: factors("text").join(" × "), latex: factors("latex").join(" \\times ") }];
  }

  work({ role, isUniform, isSingle, items }: RoleItems, request: string, isBusiest: boolean): ItemSection {
    const { subject } = this.structure.screened;
    const counted = items.filter(
      ({ activity, cost }) => activity in VERBS && /^(cpu(?!PerByte)|fsync)/.test(cost),
    );
    const messages = [...Map.groupBy(counted, ({ activity, kind }) => `${VERBS[activity]} ${kind}`)].flatMap(
      ([label, own]) => {
        const [{ activity, kind }] = own;
        const onWire = activity === "disk" ? "disk" : activity === "receive" ? "in" : "out";
        const sized = items.filter(
          (one) => one.activity === onWire && one.kind === kind && one.cost !== "fsync",
        );
        const isOnLink = sized.length === 1 && textOf(sized[0].count) === textOf(own[0].count);
        return activity === "disk" && this.print(symbol("fsync")) === null
          ? []
          : this.messages(label, own, isOnLink ? sized : []);
      },
    );
    const computed = items.filter(({ activity }) => ["compute", "execute", "work"].includes(activity));
    const times = [
      ...Map.groupBy(computed, ({ activity, kind }) =>
        activity === "compute" ? `computes after ${kind}` : `${activity}s`,
      ),
    ];
    const demands = RESOURCES.flatMap((resource) =>
      this.row(
        `in all, its ${RESOURCE_TITLES[resource][1]}`,
        this.time(items.filter((item) => resourceOf(subject, item) === resource)),
      ),
    );
    const hasIdle = this.structure.write.items?.roles.some(
      (one) => one.role.startsWith(`${role} `) && one.items.length === 0 && !one.isSingle,
    );
    const each = hasIdle ? "each working" : "each";
    const who = isSingle ? "the" : isUniform ? each : "the busiest";
    return {
      title: `Work of ${who} ${paperName(subject.protocol, role)} per ${request}`,
      ...(!isBusiest && { isDetail: true }),
      rows: [...messages, ...times.flatMap(([label, own]) => this.row(label, this.time(own))), ...demands],
    };
  }

  /** Defines the names that have been printed. */
  counts(): ItemRow[] {
    const { counts } = this.structure.screened.subject;
    const used = neededFor(counts.equations, [...this.printed]);
    return Object.entries(used).flatMap(([name, term]) => {
      const { meaning, definition } = counts.all.get(name) as NamedCount;
      const left = this.print(symbol(name));
      const right = this.print(term);
      const [sign, tex] = definition.kind === "bound" ? ["≤", "\\leq"] : ["=", "="];
      return left && right
        ? {
            label: meaning,
            text: `${left.text} ${sign} ${right.text}`,
            latex: `${left.latex} ${tex} ${right.latex}`,
          }
        : [];
    });
  }
}

const rangeOf = (shapes: readonly Shape[], name: string, less = 0): string =>
  [...new Set([Math.min, Math.max].map((end) => end(...shapes.map((shape) => shape[name] - less))))].join(
    " to ",
  );

/** States when the list holds, and where traces confirmed it. */
function notesOf(
  { screened, write, range }: Structure,
  print: Printer,
  masters: number,
  printed: ReadonlySet<string>,
): string[] {
  const { paths, roles } = write.items as KindItems;
  const { variables, counts, protocol } = screened.subject;
  const shapes = paths[0]?.shapes ?? roles[0].shapes;
  const kinds = [...new Set(paths[0]?.classes.flatMap((one) => one.kinds))].filter(
    (kind) => ![REQUEST, REPLY].includes(kind),
  );
  const { term, least } = range ?? paths[0]?.condition ?? {};
  const isGated = paths[0]?.classes.some(({ steps }) =>
    steps.some(({ items }) => items.some(({ count }) => /\bg_/i.test(textOf(count)))),
  );
  const bound =
    term && textOf(term.term) === "nodes"
      ? `${Number(least) - masters} or more nodes`
      : term && `${print(term.term)?.text} ≥ ${least}`;
  const condition = bound && (range || !isGated) ? `, as they do with ${bound}` : "";
  const ranges = [
    `${rangeOf(shapes, "nodes", masters)} nodes`,
    ...Object.keys(shapes[0])
      .filter((name) => variables.includes(name))
      .map((name) => `${name} ${rangeOf(shapes, name)}`),
  ];
  const items = [...paths.flatMap(({ classes }) => classes.flatMap(({ steps }) => steps)), ...roles].flatMap(
    (one) => one.items,
  );
  const divisions = items.flatMap(({ equalGroups }) =>
    equalGroups
      ? `${equalGroups.setting} divides ${print(sum([symbol("nodes"), number(-equalGroups.spared)]))?.text}`
      : [],
  );
  const fixed = numberSettings(screened.subject).flatMap(([name, value, { dimension }]) =>
    protocol.isUserDefined && dimension === "one" && !variables.includes(name) ? `${name}=${value}` : [],
  );
  const has = (kind: Definition["kind"]): boolean =>
    printed.values().some((name) => counts.reads(symbol(name), kind));
  return [
    `${kinds.length === 0 ? "The" : `This holds for requests that cause ${listed(kinds)}${condition}. The`} counts were traced at ${listed(ranges)}.`,
    ...(divisions.length === 0
      ? []
      : [
          `They are exact if ${listed([...new Set(divisions)])}. With unequal groups, some are off by about one.`,
        ]),
    ...(fixed.length === 0 ? [] : [`They were traced only with ${listed(fixed)}.`]),
    ...(has("bound")
      ? ["A count with ≤ has no exact law. It reaches its bound at your size, but not at all others."]
      : []),
    ...(has("listed")
      ? [
          "A count with a capital letter has no law, so it has a value only at the listed sizes and your settings.",
        ]
      : []),
  ];
}

/**
 * Returns the lists behind a structure's formulas, or null if its requests wait for timers.
 *
 * @param options.masters the nodes that the printer's `nodes` leaves out
 * @param options.hasClients whether to list the way between the client and the cluster
 */
export function itemListOf(
  structure: Structure,
  print: Printer,
  {
    masters = 0,
    hasClients = true,
    delays = {},
  }: { readonly masters?: number; readonly hasClients?: boolean; readonly delays?: DelaySymbols } = {},
): ItemList | null {
  const { write, read } = structure;
  if (write.items === undefined) return null;
  const lister = new Lister(structure, print, delays);
  const kinds = [
    [write.items, structure.screened.subject.workload.semantics === undefined ? "write" : "request"] as const,
    ...(mixesReads(structure) && read?.items ? [[read.items, "read"] as const] : []),
  ];
  const shown = (items: KindItems): KindItems => ({
    ...items,
    paths: items.paths.map((path) => ({
      ...path,
      classes: path.classes.map((one) => ({
        ...one,
        steps: one.steps.filter((step) => hasClients || !step.isOfClient),
      })),
    })),
  });
  const inputs = costInputs(structure.screened.subject, structure.screened.subject.at, 0);
  const busiest = bottleneckOf(structure, ALONE, (demand) => valueAt(demand, inputs))?.role;
  const sections = [
    ...kinds.flatMap(([items, request]) => lister.steps(shown(items), request)),
    ...kinds.flatMap(([{ roles }, request]) =>
      roles.map((role) => lister.work(role, request, role.role === busiest)),
    ),
  ];
  return {
    sections: sections.filter(({ rows }) => rows.length > 0),
    counts: lister.counts(),
    notes: notesOf(structure, print, masters, lister.printed),
  };
}
