/** The text output that the results of `whereItHolds` and `crossover` share. */
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { DEFAULT_TITLE, type FigureText, withOverrides } from "../../charts/figure-text.ts";
import { checkNames } from "../../core/errors.ts";
import type { Warning } from "../../core/warning.ts";
import { BaseResult } from "../../views/common.ts";
import { type FigureWords, WORD_KEYS, warned } from "../../views/plots/figure-text.ts";
import { withTable } from "../../views/tables/text-table.ts";

export abstract class SearchResult extends BaseResult {
  /** The finding, as one sentence. */
  abstract readonly headline: string;
  /** Sentences that support the headline. */
  abstract readonly details: readonly string[];
  abstract readonly warnings: readonly Warning[];
  /** Number of operations that the search simulated, including warm-up, but not those that found a capacity. */
  abstract readonly operations: number;
  abstract readonly seed: number;

  /** Describes how the search got its values. */
  protected method(): string {
    return `${this.operations.toLocaleString("en-US")} operations simulated, seed ${this.seed}`;
  }

  /** Returns the text of a chart, with the caller's changes. */
  protected chartText(title: string, subtitle: string, words: FigureWords = {}): FigureText {
    checkNames("plot", "option", Object.getOwnPropertyNames(words), WORD_KEYS);
    return withOverrides(
      { title, [DEFAULT_TITLE]: title, subtitle, method: this.method(), ...warned(this.warnings, 1) },
      words,
    );
  }

  override toString(): string {
    return [this.headline, ...this.details].join("\n");
  }

  override [inspect.custom](): string {
    return withTable(String(this), this.table()).text;
  }

  override [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    const { text, html } = withTable(String(this), this.table());
    return { "text/html": html, "text/plain": text };
  }
}
