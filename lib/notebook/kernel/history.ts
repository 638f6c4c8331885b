/** The kernel's execution history (Jupyter messaging specification 5.3, "History"). */
import type { WireContent } from "./jupyter-wire.ts";

interface Entry {
  readonly line: number;
  readonly input: string;
  readonly output: string | null;
}

/** The current session's number. Earlier sessions are not stored. */
const SESSION = 0;

/** The cells run so far, with their execution counts. */
export class KernelHistory {
  readonly #entries: Entry[] = [];

  add(line: number, input: string, output: string | null): void {
    this.#entries.push({ line, input, output });
  }

  /** Returns the reply to a `history_request` of type `range`, `search`, or `tail`. */
  answer(content: WireContent): WireContent {
    const chosen = this.#chosen(content);
    const withOutput = content["output"] === true;
    const history = chosen.map(({ line, input, output }) => [
      SESSION,
      line,
      withOutput ? [input, output] : input,
    ]);
    return { status: "ok", history };
  }

  #chosen(content: WireContent): readonly Entry[] {
    const { hist_access_type: type, pattern, session, start, stop } = content;
    const count = typeof content["n"] === "number" ? content["n"] : Number.POSITIVE_INFINITY;
    const last = (entries: readonly Entry[]): readonly Entry[] =>
      entries.slice(Math.max(0, entries.length - count));
    if (type === "range") {
      if (session !== undefined && session !== null && session !== SESSION) return [];
      const from = typeof start === "number" ? start : 0;
      const to = typeof stop === "number" ? stop : Number.POSITIVE_INFINITY;
      return this.#entries.filter(({ line }) => line >= from && line < to);
    }
    if (type !== "search") return last(this.#entries);
    const matching = globPattern(typeof pattern === "string" ? pattern : "*");
    const found = this.#entries.filter(({ input }) => matching.test(input));
    if (content["unique"] !== true) return last(found);
    return last(found.filter(({ input }, i) => !found.slice(i + 1).some((later) => later.input === input)));
  }
}

/** Compiles a glob in which `*` matches any text and `?` matches one character. */
function globPattern(glob: string): RegExp {
  const source = glob
    .replace(/[.+^${}()|[\]\\]/g, "\\$&")
    .replaceAll("*", ".*")
    .replaceAll("?", ".");
  return new RegExp(`^${source}$`, "su");
}
