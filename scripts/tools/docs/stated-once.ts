/** States each row of a reference once. A later section links to the section that has the row. */
import { table } from "./markdown.ts";

type Row = readonly string[];

/** Consecutive items that an earlier section states. */
export interface Repeat {
  readonly link: string;
  readonly items: readonly string[];
}

/** A reference to fewer characters than this would cost the reader more than the repetition. */
const MIN_REPEAT = 150;

/** Formats rows as a table, or as a list if each has only a name and a meaning. */
const formatted = (label: string, head: Row, rows: readonly Row[]): string =>
  head.length > 2
    ? table(head, rows)
    : `${label}:\n\n${rows.map(([name, meaning]) => `- ${name}${meaning && `: ${meaning}`}`).join("\n")}`;

export class StatedOnce {
  /** The link to the section that states each row or text. */
  readonly #links = new Map<string, string>();
  /** The lists so far, with null for each item that is stated elsewhere. */
  readonly #lists: { readonly link: string; readonly items: readonly (string | null)[] }[] = [];

  /** Returns a text, or a reference if it is long and an earlier section has it. */
  text(link: string, text: string): string {
    const earlier = this.#links.get(text);
    if (earlier === undefined && text.length >= MIN_REPEAT) this.#links.set(text, link);
    return earlier === undefined ? text : `the same as in ${earlier}`;
  }

  /** Returns a list in which each long run of items that an earlier list states is one entry. */
  list(link: string, items: readonly string[]): (string | Repeat)[] {
    const entries: (string | Repeat)[] = [];
    for (let at = 0; at < items.length;) {
      const run = this.#longestRun(items.slice(at));
      const isLong = run.items.length > 1 && run.items.join("").length >= MIN_REPEAT;
      entries.push(isLong ? run : items[at]);
      at += isLong ? run.items.length : 1;
    }
    this.#lists.push({ link, items: entries.map((entry) => (typeof entry === "string" ? entry : null)) });
    return entries;
  }

  #longestRun(items: readonly string[]): Repeat {
    const runs = this.#lists.map(({ link, items: stated }) => {
      const start = stated.indexOf(items[0]);
      const end = items.findIndex((item, i) => start < 0 || item !== stated[start + i]);
      return { link, items: end < 0 ? items : items.slice(0, end) };
    });
    return runs.reduce((a, b) => (b.items.length > a.items.length ? b : a), { link: "", items: [] });
  }

  /**
   * Returns the new rows, and a line that names the others by their first cells.
   *
   * @param link a Markdown link to the present section
   * @param label the kind of the rows, such as "Inputs"
   */
  blocks(link: string, label: string, head: Row, rows: readonly Row[]): string[] {
    const keyOf = (row: Row): string => JSON.stringify([label, row]);
    const byLink = Map.groupBy(rows, (row) => this.#links.get(keyOf(row)) ?? link);
    const own = byLink.get(link) ?? [];
    for (const row of own) this.#links.set(keyOf(row), link);
    const others = [...byLink]
      .filter(([where]) => where !== link)
      .map(([where, same]) => `${same.map(([name]) => name).join(", ")} as in ${where}`);
    return [
      ...(own.length === 0 ? [] : [formatted(label, head, own)]),
      ...(others.length === 0
        ? []
        : [
            `${own.length === 0 ? label : `Further ${label.toLowerCase()}`}: ${this.text(link, others.join("; "))}.`,
          ]),
    ];
  }
}
