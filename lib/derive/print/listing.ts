/** Writes the steps of a request and the work of each role for readers. Every printer of a derivation uses it. */
import { listed } from "../../core/words.ts";
import type { ItemList, ItemRow, ItemSection, Written } from "../../formula/item-list.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import { definitionText } from "../algebra/named-counts.ts";
import { namesIn, number, partsOf, product, type Term, textOf } from "../algebra/terms.ts";
import { FormWriter } from "../terms/form-terms.ts";
import { isDeepest } from "../terms/idle.ts";
import { formOfItems, type Item } from "../terms/items.ts";
import { mixesReads } from "../terms/limits.ts";
import { RESOURCES, type Resource } from "../terms/load.ts";
import type { ItemPath, RequestClass, Step } from "../terms/path-items.ts";
import { type RoleItems, resourceOf } from "../terms/role-items.ts";
import type { KindItems, Structure } from "../terms/structure.ts";
import { REPLY, REQUEST } from "../trace/ledger.ts";
import { numberSettings } from "../trace/screening.ts";
import type { Shape } from "../trace/subject.ts";

/** Writes an expression of a derivation in a printer's notation. It returns null if all of its costs are 0. */
export type Printer = (expression: string) => Written | null;

/** The symbols that a formula has for the network's delay on the path and to the clients, unless it counts hops. */
export interface DelaySymbols {
  readonly path?: string;
  readonly client?: string;
}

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

/** Lists a node's actions before the message of a step leaves. */
function actionsOf({ items, kind }: Step): string[] {
  const [hops] = items.flatMap(({ activity, count }) => (activity === "delay" ? textOf(count) : []));
  const actions = items.flatMap((item) => {
    const many = ["1", hops].includes(textOf(item.count)) ? "" : "several ";
    if (item.activity === "receive") return `receives ${many}${item.kind}`;
    if (item.activity === "in") return `waits for ${many}${item.kind} on its incoming link`;
    if (["send", "reply", "out"].includes(item.activity))
      return item.kind === kind ? [] : `sends ${many}${item.kind}`;
    const others = {
      disk: "writes to disk",
      timer: `waits for ${item.kind}`,
      execute: "executes",
      compute: "computes",
      work: "computes",
    };
    return others[item.activity as keyof typeof others] ?? [];
  });
  const all = [...new Set(actions)];
  return all.filter((action) => !all.includes(action.replace(" ", " several ")));
}

function stepLabel(step: Step, roles: readonly RoleItems[]): string {
  const { from, to, kind, isOfClient } = step;
  const before = actionsOf(step);
  const after = before.length === 0 ? "" : ` (${from} first ${listed(before)})`;
  if (kind === REPLY && !isOfClient) return `${from}: ${listed([...before, "replies"])}`;
  return `${from} → ${to}: ${kind}${copyOf(step, roles)}${after}`;
}

const RESOURCE_NAMES: Readonly<Record<Resource, string>> = {
  cpu: "CPU",
  worker: "worker",
  egress: "outgoing link",
  ingress: "incoming link",
  disk: "disk",
};

const VERBS: Partial<Record<Item["activity"], string>> = {
  send: "sends",
  reply: "sends",
  receive: "receives",
  disk: "writes to disk after",
};

class Lister {
  private readonly structure: Structure;
  private readonly print: Printer;
  private readonly writer: FormWriter;
  private readonly delays: DelaySymbols;
  /** The expressions that have been printed. */
  readonly printed: string[] = [];

  constructor(structure: Structure, print: Printer, delays: DelaySymbols) {
    this.structure = structure;
    this.delays = delays;
    this.print = print;
    this.writer = new FormWriter(structure.finder);
  }

  private written(expression: string): Written | null {
    const written = expression === "0" ? null : this.print(expression);
    if (written !== null) this.printed.push(expression);
    return written;
  }

  private row(label: string, expression: string): ItemRow[] {
    const written = this.written(expression);
    return written === null ? [] : [{ label, ...written }];
  }

  private time(items: readonly Item[]): string {
    return this.writer.time(formOfItems(this.structure.screened.subject, items));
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
      return this.row(`network's delay${of}${isShared ? ", as a mean over all requests" : ""}`, name);
    });
  }

  private ofClass(
    { entry, kinds, share, steps }: RequestClass,
    { classes }: ItemPath,
    roles: readonly RoleItems[],
    title: string,
  ): ItemSection {
    const others = classes.filter((one) => one.steps !== steps);
    const own = kinds.filter((kind) => others.some((one) => !one.kinds.includes(kind)));
    const absent = [...new Set(others.flatMap((one) => one.kinds))].filter((kind) => !kinds.includes(kind));
    const which = others.some((one) => one.entry === entry)
      ? `causes ${listed(own) || `no ${absent.join(" or ")}`}`
      : `enters at the ${entry}`;
    const isShown = (step: Step): boolean => !step.isOfClient || step.from !== step.to;
    return {
      title: others.length === 0 ? title : `${title} that ${which}`,
      rows: [
        ...(others.length === 0 ? [] : this.row("fraction of all", textOf(share))),
        ...steps.filter(isShown).flatMap((step) => {
          // Printing a cost defines its symbol, so a delay that another symbol covers is not printed.
          const isCovered = ({ cost }: Item): boolean => cost === "delay" && this.delayOf(step) !== undefined;
          const items = step.items.filter(
            (item) => isCovered(item) || this.print(this.time([item])) !== null,
          );
          const counted = items.filter((item) => !isCovered(item));
          return this.row(stepLabel({ ...step, items }, roles), this.time(counted));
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
    return inFormula.flatMap((path, i) => {
      const title = `${i === 0 ? "Steps" : "At other costs or sizes, the steps"} of a ${request}`;
      return path.classes.map((one) => this.ofClass(one, path, roles, title));
    });
  }

  /** Writes the messages or the disk writes of one kind as their count times their size. */
  private messages(label: string, counted: readonly Item[], sized: readonly Item[]): ItemRow[] {
    const count = this.written(textOf(sumOfCounts(counted.map((one) => one.count))));
    const { subject } = this.structure.screened;
    const each = (item: Item): string =>
      this.writer.bytes(formOfItems(subject, [{ ...item, cost: "bandwidth", count: number(1) }]));
    const size = sized.length === 1 ? this.written(each(sized[0])) : null;
    if (count === null) return [];
    if (size === null) return [{ label, ...count }];
    const factors = (part: keyof Written): string[] =>
      [count, size].map((one) =>
        / [-+−] /.test(one.text.replace(/\(.*\)/, "")) ? `(${one[part]})` : one[part],
      );
    return [{ label, text: factors("text").join(" × "), latex: factors("latex").join(" \\times ") }];
  }

  work({ role, isUniform, isSingle, items }: RoleItems, request: string): ItemSection {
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
        return activity === "disk" && this.print("fsync") === null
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
        `in all, its ${RESOURCE_NAMES[resource]}`,
        this.time(items.filter((item) => resourceOf(subject, item) === resource)),
      ),
    );
    const who = isSingle ? "the" : isUniform ? "each" : "the busiest";
    return {
      title: `Work of ${who} ${role} per ${request}`,
      rows: [...messages, ...times.flatMap(([label, own]) => this.row(label, this.time(own))), ...demands],
    };
  }

  /** Defines the names that have been printed. */
  counts(): ItemRow[] {
    const used = new Set(this.printed.flatMap((text) => text.match(/\w+/g) ?? []));
    const all = [...this.structure.screened.subject.counts.all.values()];
    for (const { name, definition } of [...all].reverse())
      if (used.has(name) && "law" in definition) for (const other of namesIn(definition.law)) used.add(other);
    return all.flatMap((count) => {
      const [name, definition] = [count.name, definitionText(count)].map(
        (text) => used.has(count.name) && this.print(text),
      );
      if (!name || !definition) return [];
      return {
        label: count.meaning,
        text: `${name.text} = ${definition.text}`,
        latex: `${name.latex} = ${definition.latex}`,
      };
    });
  }
}

const rangeOf = (shapes: readonly Shape[], name: string, less = 0): string =>
  [...new Set([Math.min, Math.max].map((end) => end(...shapes.map((shape) => shape[name] - less))))].join(
    " to ",
  );

/** States when the list holds, and where traces confirmed it. */
function notesOf({ screened, write, range }: Structure, print: Printer, masters: number): string[] {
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
    term?.text === "nodes"
      ? `${Number(least) - masters} or more nodes`
      : term && `${print(term.text)?.text} ≥ ${least}`;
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
      ? `${equalGroups.setting} divides ${print(equalGroups.spared ? "nodes - 1" : "nodes")?.text}`
      : [],
  );
  const fixed = numberSettings(screened.subject).flatMap(([name, value, { dimension }]) =>
    protocol.isUserDefined && dimension === "one" && !variables.includes(name) ? `${name}=${value}` : [],
  );
  const isListed = items.some(({ count }) =>
    textOf(count)
      .match(/\w+/g)
      ?.some((name) => counts.isListed(name)),
  );
  return [
    `${kinds.length === 0 ? "The" : `This holds for requests that cause ${listed(kinds)}${condition}. The`} counts were traced at ${listed(ranges)}.`,
    ...(divisions.length === 0
      ? []
      : [
          `They are exact if ${listed([...new Set(divisions)])}. With unequal groups, some are off by about one.`,
        ]),
    ...(fixed.length === 0 ? [] : [`They were traced only with ${listed(fixed)}.`]),
    ...(isListed
      ? ["A count with a capital letter has no law, so it holds only at the traced sizes and your settings."]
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
  const sections = [
    ...kinds.flatMap(([items, request]) => lister.steps(shown(items), request)),
    ...kinds.flatMap(([{ roles }, request]) => roles.map((role) => lister.work(role, request))),
  ];
  return {
    sections: sections.filter(({ rows }) => rows.length > 0),
    counts: lister.counts(),
    notes: notesOf(structure, print, masters),
  };
}
